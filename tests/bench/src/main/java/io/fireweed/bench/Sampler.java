package io.fireweed.bench;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Repeats an observation until it is closed, seldom enough not to slow what is measured.
final class Sampler implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 50;

  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

  Sampler(Runnable observation) {
    var _ = clock.scheduleWithFixedDelay(observation, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    clock.close();
  }
}
