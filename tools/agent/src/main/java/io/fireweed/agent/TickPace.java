package io.fireweed.agent;

import java.time.Duration;

/// Shortens the time between two ticks while so much is written that each would be large.
///
/// A write waits for its tick to begin, and then for all of that tick to be hashed, compressed,
/// encrypted and uploaded. Megabytes take as long as the interval itself.
final class TickPace {
  /// Half of the most that one tick holds, so that a round seldom needs a second upload.
  private static final long WANTED_BYTES = 2 << 20;

  /// The shortest interval that `backup.tick` accepts.
  private static final Duration SHORTEST = Duration.ofMillis(100);

  private long lastStartNanos;

  TickPace(long nowNanos) {
    this.lastStartNanos = nowNanos;
  }

  /// {@return the time from the start of a round to the start of the next}
  ///
  /// @param storedBytes of the rows that the round has stored, which came since the round before
  Duration intervalAfter(long startNanos, long storedBytes, Duration configured) {
    long gatheredNanos = startNanos - lastStartNanos;
    lastStartNanos = startNanos;
    if (storedBytes == 0) {
      return configured;
    }
    long fillingNanos = (long) ((double) gatheredNanos * WANTED_BYTES / storedBytes);
    return Duration.ofNanos(
        Math.min(configured.toNanos(), Math.max(SHORTEST.toNanos(), fillingNanos)));
  }
}
