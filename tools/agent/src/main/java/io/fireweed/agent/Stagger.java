package io.fireweed.agent;

import java.time.Duration;

/// Spreads the rounds of many clusters over their period. Clusters that start together, or come
/// back together after an outage of the store, would otherwise do all their work in one second.
final class Stagger {
  /// 2^64 divided by the golden ratio. It scatters names that differ only in their last digit.
  private static final long SCATTER = 0x9e3779b97f4a7c15L;

  private Stagger() {}

  /// {@return a pause that leads to the cluster's own moment in the period} It is at most one
  /// period, and at least half of one, so that a cluster may need two rounds to get there.
  ///
  /// @param beganNanos when the round began, from which the pause counts
  static Duration pause(String cluster, Duration period, long beganNanos) {
    long periodNanos = period.toNanos();
    long phaseNanos = Math.unsignedMultiplyHigh(cluster.hashCode() * SCATTER, periodNanos);
    long leftNanos = periodNanos - Math.floorMod(beganNanos - phaseNanos, periodNanos);
    return Duration.ofNanos(
        leftNanos < periodNanos / 2 ? (leftNanos + periodNanos) / 2 : leftNanos);
  }
}
