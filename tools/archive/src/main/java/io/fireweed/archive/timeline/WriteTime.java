package io.fireweed.archive.timeline;

import java.time.Instant;
import java.util.Optional;

/// When a revision was written, as far as the backups show. etcd itself keeps no times.
///
/// @param afterMillis when an earlier revision was still the newest; 0 if unknown
/// @param byMillis when the revision was known to exist; 0 if unknown
public record WriteTime(long afterMillis, long byMillis, Precision precision) {
  public static final WriteTime NEVER = new WriteTime(0, 0, Precision.BOUNDS);

  /// How exact the times are.
  public enum Precision {
    /// An agent was watching, so the revision was written within about a second before `byMillis`.
    SECOND,
    /// The revision was written at some time between `afterMillis` and `byMillis`.
    BOUNDS
  }

  public Optional<Instant> findTime() {
    return byMillis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(byMillis));
  }

  public Optional<Instant> findEarliest() {
    return afterMillis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(afterMillis));
  }

  public boolean isExact() {
    return precision == Precision.SECOND;
  }
}
