package io.fireweed.kubernetes.revival;

import io.fireweed.format.fault.Advice;
import java.util.Optional;

/// Something that will hurt.
///
/// @param text with names as they are stored, so not yet fit for a terminal
/// @param remedy how to avoid it, if its cause is not something to remove
public record Hazard(Weight weight, String text, Optional<Advice> remedy) {
  public Hazard(Weight weight, String text) {
    this(weight, text, Optional.empty());
  }

  /// How much.
  public enum Weight {
    /// Only what comes back suffers.
    WARNING,
    /// The rest is written, but something that was named does not come back.
    UNMET,
    /// Others suffer too.
    GRAVE,
    /// What was asked for cannot be done.
    OBSTACLE
  }
}
