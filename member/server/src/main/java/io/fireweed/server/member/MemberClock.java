package io.fireweed.server.member;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that makes a member look at the clock.
public final class MemberClock implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberClock.class);

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("member").daemon().factory());

  private MemberClock() {}

  public static MemberClock start(LiveMember member) {
    MemberClock clock = new MemberClock();
    long period = LiveMember.SWEEP_PERIOD.toMillis();
    var _ =
        clock.thread.scheduleWithFixedDelay(
            () -> sweep(member), period, period, TimeUnit.MILLISECONDS);
    return clock;
  }

  /// A failure must not end the clock: requests would wait for ever.
  private static void sweep(LiveMember member) {
    try {
      member.sweep();
    } catch (RuntimeException failure) {
      LOG.atError().setCause(failure).log("failed to look at those who wait");
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
