package io.fireweed.kubernetes.revival;

/// Something that will hurt.
///
/// @param text with names as they are stored, so not yet fit for a terminal
public record Hazard(Weight weight, String text) {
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
