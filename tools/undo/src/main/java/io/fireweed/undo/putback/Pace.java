package io.fireweed.undo.putback;

import io.fireweed.host.Waiting;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/// How fast to write.
///
/// @param keysPerSecond 0 for as many as [Waves] allows
/// @param settling what the controllers of Kubernetes get to see one stage, and as much again for
///   each 1,000 of its first 10,000 objects
public record Pace(long keysPerSecond, Duration settling) {
  /// Controllers follow a large stage while it is being written.
  private static final long MAX_COUNTED_OBJECTS = 10_000;

  /// {@return the pause behind a stage}
  Duration afterStage(long objectCount) {
    return settling.plus(
        settling.multipliedBy(Math.min(objectCount, MAX_COUNTED_OBJECTS)).dividedBy(1_000));
  }

  /// {@return the pause before all is read back} No write waits for it, so it need not be as long.
  Duration afterLastStage(long objectCount) {
    return afterStage(Math.min(objectCount, 2_000));
  }

  /// {@return the time in which a controller ends a deletion that it has begun}
  Duration afterRemoval() {
    return settling.multipliedBy(3);
  }

  /// {@return the time in which a kubelet removes a pod whose containers it has killed}
  Duration beyondGracePeriod() {
    return settling.multipliedBy(30);
  }

  /// {@return the least time that some writes may take}
  Duration of(int keyCount) {
    return keysPerSecond == 0
        ? Duration.ZERO
        : Duration.ofSeconds(keyCount).dividedBy(keysPerSecond);
  }

  static void pause(Duration time) {
    try {
      if (time.isPositive()) {
        Waiting.pause(time);
      }
    } catch (InterruptedIOException interrupted) {
      throw new UncheckedIOException(interrupted);
    }
  }
}
