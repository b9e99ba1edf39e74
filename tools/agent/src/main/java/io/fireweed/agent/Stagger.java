package io.fireweed.agent;

import java.time.Duration;

/// Spreads the rounds of many clusters evenly over their period. Clusters that start together, or
/// resume together after an outage of the store, would otherwise all work in the same second.
final class Stagger {
  /// 2^64 divided by the golden ratio. Multiplying a hash code by it separates names that differ
  /// only in their last digit.
  private static final long SCATTER = 0x9e3779b97f4a7c15L;

  private Stagger() {}

  /// {@return the pause that moves a cluster's next round to its own offset within the period} The
  /// name of the cluster decides the offset. The pause is between half a period and a whole period,
  /// so a cluster may need two rounds to reach its offset.
  ///
  /// @param beganNanos when the present round began; the pause counts from then
  static Duration pause(String cluster, Duration period, long beganNanos) {
    long periodNanos = period.toNanos();
    long phaseNanos = Math.unsignedMultiplyHigh(cluster.hashCode() * SCATTER, periodNanos);
    long leftNanos = periodNanos - Math.floorMod(beganNanos - phaseNanos, periodNanos);
    return Duration.ofNanos(
        leftNanos < periodNanos / 2 ? (leftNanos + periodNanos) / 2 : leftNanos);
  }
}
