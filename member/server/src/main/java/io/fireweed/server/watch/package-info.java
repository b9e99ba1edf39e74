/// The Watch service: streams of watchers over the hub of `storage.watch`.
///
/// Read [WatchService] (what a member starts), [WatchStream] (one call: its requests in, its
/// notices out), [WatchSender] (the threads that send), [WatchTicker] (the thread that catches up
/// and tells progress), [WatchReply] (a response as bytes). Streams that want a leader are ended
/// from outside, by `server.guard`.
///
/// Who may call: whoever assembles a member. Invariants: the thread that brings a request and the
/// thread that applies never wait for a client; a call is written to by its sender alone; what a
/// stream is told it is told in the order in which the hub says it; what a slow client has not
/// taken is not kept beyond a limit, but read again.
///
/// ## How an event reaches its watcher
///
/// 1. A client's call is a `server.watch.WatchStream`. It checks the permission and registers a
///    watcher in `storage.watch.WatchHub`, under the same lock that delivers events: nothing is
///    lost or doubled between the revision in the answer and the first event.
/// 2. When a write is applied, `server.state.Applying` hands the changes of its revision to the
///    hub, before the writer gets an answer. Every member does this for its own watchers; no event
///    crosses the peer network.
/// 3. The hub finds the watchers of each key in its `WatcherIndex`. Those that are up to date get
///    the events into their stream's queue, a whole revision at a time. A `storage.watch.Event` is
///    encoded once for all of them.
/// 4. A `WatchSender` thread empties the queue as fast as the client reads. It fetches previous
///    values and splits large responses where that was asked for. The thread that applies never
///    waits for a client.
/// 5. A queue is bounded by `SendBudget`: 1 MiB, less once all together hold 64 MiB. For a watcher
///    whose queue is full, the hub keeps only the revision that it has reached.
/// 6. Such a watcher, or one that starts in the past, is caught up by the `WatchTicker` thread:
///    from `RecentChanges` (up to 256 revisions) or from the db. If its revision is compacted by
///    then, it is cancelled and told so. The same thread triggers progress notifications.
/// 7. When users or roles change, or a snapshot is installed, the hub asks each watcher's
///    `server.auth.ReadersRight` before any later event, and cancels those that are refused.
@NullMarked
package io.fireweed.server.watch;

import org.jspecify.annotations.NullMarked;
