package io.fireweed.archive.store;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import java.time.Duration;

/// What a failed request comes to.
///
/// @param pause the least that the store wants before the next try
record Setback(Fault fault, Outlook outlook, Duration pause) {
  /// Whether another try may end otherwise.
  enum Outlook {
    PASSING,
    /// Only if the store was a moment behind.
    DOUBTFUL,
    LASTING
  }

  static Setback of(Fault fault) {
    return new Setback(
        fault,
        fault instanceof UnavailableException ? Outlook.PASSING : Outlook.LASTING,
        Duration.ZERO);
  }
}
