package io.fireweed.archive.compare;

/// The result of comparing two sets of rows.
public enum Agreement {
  SAME,
  DIFFERENT,
  /// The comparison cannot tell, for example because a compaction has removed the rows.
  UNKNOWN;

  /// {@return the result of a comparison that has a definite answer}
  public static Agreement sameIf(boolean isSame) {
    return isSame ? SAME : DIFFERENT;
  }
}
