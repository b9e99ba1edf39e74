package io.fireweed.server.state;

import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/// What a state goes by: when commits are due and compactions go on. How long something took is
/// measured besides, and decides nothing.
record Clocks(LongSupplier nanoTime, InstantSource wall) {
  static final Clocks SYSTEM = new Clocks(System::nanoTime, InstantSource.system());

  /// {@return clocks that both show what `nanoTime` says}
  static Clocks virtual(LongSupplier nanoTime) {
    return new Clocks(nanoTime, () -> Instant.EPOCH.plusNanos(nanoTime.getAsLong()));
  }
}
