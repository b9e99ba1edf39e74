package io.fireweed.server.loop;

/// Counts the ticks in which nothing gets done that is waited for.
///
/// They are ticks that the core has seen. A program that stood still as a whole, for a collection
/// of garbage or while its machine was paused, has seen hardly any, and blames nobody.
final class Patience {
  private final int maxTicks;
  private long step;
  private int ticks;

  /// @param maxTicks at least 1
  Patience(int maxTicks) {
    this.maxTicks = maxTicks;
  }

  /// One more tick. {@return whether there have been too many}
  ///
  /// @param now 0 if nothing is waited for, else a number that changes whenever something gets done
  boolean isOverAt(long now) {
    ticks = now != 0 && now == step ? ticks + 1 : 0;
    step = now;
    return ticks >= maxTicks;
  }
}
