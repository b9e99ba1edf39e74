/// What the members of a cluster ask each other besides raft.
///
/// [PeerQuestions] is the asking side: the members, versions, hashes, and what only the leader can
/// do: renew a lease, promote a learner. Its answers are values, its failures exceptions.
///
/// Who may call: whoever joins a cluster, the services for clients, the leader's monitor.
/// Invariants: ids are unsigned 64 bits everywhere; nothing here waits on a network thread; no
/// question is asked longer than its caller allows.
@NullMarked
package io.fireweed.server.cluster;

import org.jspecify.annotations.NullMarked;
