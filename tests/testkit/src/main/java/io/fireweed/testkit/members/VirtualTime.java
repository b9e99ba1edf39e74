package io.fireweed.testkit.members;

import java.util.Comparator;
import java.util.PriorityQueue;

/// Virtual time, and what is going to happen; equal moments in the order in which they were
/// planned.
final class VirtualTime {
  private final PriorityQueue<Planned> queue =
      new PriorityQueue<>(
          Comparator.comparingLong(Planned::atNanos).thenComparingLong(Planned::number));
  private long nowNanos;
  private long number;

  /// What happens at a moment.
  @FunctionalInterface
  interface Step {
    void run();
  }

  private record Planned(long atNanos, long number, Step step) {}

  long nowNanos() {
    return nowNanos;
  }

  void after(long delayNanos, Step step) {
    queue.add(new Planned(nowNanos + delayNanos, number++, step));
  }

  /// Lets the next thing happen.
  void next() {
    Planned planned = queue.remove();
    nowNanos = planned.atNanos();
    planned.step().run();
  }
}
