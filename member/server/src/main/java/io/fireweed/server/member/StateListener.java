package io.fireweed.server.member;

import io.fireweed.storage.apply.Answered;

/// Whoever keeps something beside the state, in step with it: the clocks of leases.
///
/// Told on the thread that applies, in the order of the log: be quick.
public interface StateListener {
  /// An entry is applied.
  default void applied(Answered answered) {}

  /// The state is that of a leader's snapshot now; what was applied between is not told.
  default void installed() {}

  /// This member has begun to lead, and everything committed before is applied.
  default void leads() {}

  /// This member has ceased to lead.
  default void leadsNoMore() {}
}
