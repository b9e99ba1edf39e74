package io.fireweed.server.state;

import io.fireweed.storage.apply.Answered;

/// Keeps something beside the state that no reader may find older than the state.
///
/// It is told inside the lock, so it must be quick and must not ask the state.
public interface EntryListener {
  /// An entry is applied.
  void applied(Answered answered);

  /// The state is that of a leader's snapshot now; what was applied between is not told.
  void installed();
}
