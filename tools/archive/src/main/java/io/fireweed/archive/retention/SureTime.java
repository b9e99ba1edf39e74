package io.fireweed.archive.retention;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;

/// Adds up the steps between the backups of one folder, and tells how much time has surely passed.
///
/// The longest steps do not count, because the clock may have jumped ahead in them. For the same
/// reason, an outage does not count.
final class SureTime {
  /// Further long steps count as time, or else weekly backups would never expire.
  static final int DOUBTED_LONG_STEPS = 5;

  /// A step beyond this is longer than that of a daily backup.
  private static final Duration LONG_STEP = Duration.ofHours(25);

  private final PriorityQueue<Duration> longestLongSteps = new PriorityQueue<>();
  private Duration longestShortStep = Duration.ZERO;
  private Duration sum = Duration.ZERO;

  static boolean isLong(Duration step) {
    return step.compareTo(LONG_STEP) > 0;
  }

  void add(Duration step) {
    addUndoubted(step);
    if (isLong(step)) {
      longestLongSteps.add(step);
      if (longestLongSteps.size() > DOUBTED_LONG_STEPS) {
        longestLongSteps.remove();
      }
    } else {
      longestShortStep = Collections.max(List.of(longestShortStep, step));
    }
  }

  void addUndoubted(Duration span) {
    sum = sum.plus(span);
  }

  Duration passed() {
    return sum.minus(longestLongSteps.stream().reduce(longestShortStep, Duration::plus));
  }
}
