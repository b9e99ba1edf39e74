package io.fireweed.archive.compare;

import java.util.Optional;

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

  /// {@return the result of a comparison that gives no answer where it cannot tell}
  public static Agreement of(Optional<Boolean> isSame) {
    return isSame.map(same -> same ? SAME : DIFFERENT).orElse(UNKNOWN);
  }
}
