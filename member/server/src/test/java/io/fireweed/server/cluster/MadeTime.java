package io.fireweed.server.cluster;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Time that passes only while somebody waits.
final class MadeTime implements Pauses {
  private final AtomicLong now = new AtomicLong();
  private volatile Runnable meanwhile = () -> {};

  /// Lets something happen in every pause from now on.
  void meanwhile(Runnable happens) {
    meanwhile = happens;
  }

  Duration passed() {
    return Duration.ofNanos(now.get());
  }

  /// Lets time pass for whoever asks a member that takes it.
  void pass(Duration length) {
    long _ = now.addAndGet(length.toNanos());
  }

  @Override
  public long nanoTime() {
    return now.get();
  }

  @Override
  public void pause(Duration length) {
    pass(length);
    meanwhile.run();
  }
}
