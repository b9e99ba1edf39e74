package io.fireweed.server.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that lets the members be compared now and then.
public final class CorruptionTimer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptionTimer.class);

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("corruption").daemon().factory());

  /// One comparison.
  public interface Check {
    void run() throws IOException;
  }

  /// Runs a check every `period`, and waits that long before the first.
  public CorruptionTimer every(Duration period, Check check) {
    long millis = period.toMillis();
    var _ = thread.scheduleWithFixedDelay(() -> run(check), millis, millis, TimeUnit.MILLISECONDS);
    return this;
  }

  /// A failure must not end the timer: damage would go unnoticed.
  private static void run(Check check) {
    try {
      check.run();
    } catch (IOException | CompletionException notNow) {
      LOG.atWarn()
          .addKeyValue("error", notNow.getMessage())
          .log("failed to compare the members; the next check tries again");
    } catch (RuntimeException failure) {
      LOG.atError().setCause(failure).log("failed to compare the members");
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
