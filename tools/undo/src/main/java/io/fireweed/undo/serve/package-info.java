/// A point behind etcd's API: a copy of it, and a member of ours on that, as a process.
///
/// | type | job |
/// |---|---|
/// | [ServedPoint] | the way in: builds the copy, starts the member, and ends both |
/// | [ServedCopy] | the data directory, and how it differs from the point |
/// | [Access] | what clients may do |
/// | [Entrance] | where they connect; [Sockets] are the member's own, [SocketLink] a name of one |
///
/// Callers: the command `serve`. Invariants: nothing is printed; the point is only read; nobody but
/// this user can reach the member, unless an [Entrance.Tcp] was asked for; the member does not
/// outlive this JVM; what a killed JVM leaves on the disk, the next one removes.
@NullMarked
package io.fireweed.undo.serve;

import org.jspecify.annotations.NullMarked;
