package io.fireweed.restore.point;

import io.fireweed.host.Progress;

/// Hears what is found on the way to a point, in that order, and also if the way ends in a failure.
@FunctionalInterface
public interface PointListener {
  void hear(PointRemark remark);

  /// {@return what hears how far the next long steps have come}
  default Progress progress() {
    return Progress.NONE;
  }

  /// Those steps are over, well or badly.
  default void stepsEnded() {}
}
