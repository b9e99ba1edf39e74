/// What every gRPC call passes before a service of the member sees it.
///
/// Reading order:
///
/// 1. [ReadableRequests]: bytes that are no message end their call.
/// 2. [CallGuard]: what a learner or a member without a leader refuses. [LeaderWatch] ends the
///    streams that need a leader when it is lost, through a [FollowedCall].
/// 3. [ReadOnlyGuard]: what a member with `--fireweed-read-only` refuses.
/// 4. [ClientVersions], [RequestTimes], [SlowCalls]: what is counted and logged on the way.
///
/// Who may call: whoever assembles a member or a proxy. Invariant: nothing here blocks a network
/// thread.
@NullMarked
package io.fireweed.server.guard;

import org.jspecify.annotations.NullMarked;
