package io.fireweed.restore.folder;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Tells from the times of some files whether one job writes them regularly.
final class Schedule {
  /// Files that are closer than this belong to one round of snapshots, or to one copy.
  static final Duration TOGETHER = Duration.ofMinutes(5);

  private Schedule() {}

  /// {@return the last gap, if the one before it differs by at most a tenth}
  ///
  /// @param times ascending
  static Optional<Duration> findPeriod(List<Instant> times) {
    int count = times.size();
    if (count < 3) {
      return Optional.empty();
    }
    Duration last = Duration.between(times.get(count - 2), times.get(count - 1));
    Duration before = Duration.between(times.get(count - 3), times.get(count - 2));
    return last.compareTo(TOGETHER) >= 0
            && last.minus(before).abs().compareTo(last.dividedBy(10)) <= 0
        ? Optional.of(last)
        : Optional.empty();
  }
}
