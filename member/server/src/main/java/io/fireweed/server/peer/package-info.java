/// etcd's transport between members: streams, the pipeline, snapshots, probing, over HTTP/1.1.
///
/// A member sees two interfaces: it gives messages to [Transport] and is told by [Inbox]. The
/// receiver of a stream opens it; what has no stream travels as a single post. Whatever cannot be
/// sent is dropped and reported, for raft sends again.
///
/// Who may call: whoever assembles a member, and the loop. Invariants: nothing here waits on the
/// caller's thread; every queue and every body is bounded in bytes; a slow, silent or half-dead
/// connection is noticed within seconds and never stops the member.
@NullMarked
package io.fireweed.server.peer;

import org.jspecify.annotations.NullMarked;
