package io.fireweed.restore.point;

import io.fireweed.host.Progress;

/// Receives the remarks about a point as they are found, even if opening the point fails later.
@FunctionalInterface
public interface PointListener {
  void hear(PointRemark remark);

  /// {@return the receiver of the progress of the next long steps}
  default Progress progress() {
    return Progress.NONE;
  }

  /// Called when those steps have ended, with or without success.
  default void stepsEnded() {}
}
