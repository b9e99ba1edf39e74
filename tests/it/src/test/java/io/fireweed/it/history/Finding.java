package io.fireweed.it.history;

/// Something that must not happen, and did.
public record Finding(Kind kind, String text) {
  /// Which promise was broken.
  public enum Kind {
    /// An acknowledged write is not at its revision.
    LOST_WRITE,
    /// An answer is older than one that had come before it was asked for.
    STALE_READ,
    APPLIED_TWICE,
    NOT_LINEARIZABLE,
    WATCH,
    MEMBERS_DIFFER,
    OTHER
  }
}
