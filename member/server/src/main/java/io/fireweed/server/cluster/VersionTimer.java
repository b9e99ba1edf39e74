package io.fireweed.server.cluster;

import io.fireweed.server.member.StateListener;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.apply.ApplyResult;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that lets a monitor look at the members' versions, at what they can read and at how
/// they check permissions. To be told of leadership from the member's beginning on.
public final class VersionTimer implements StateListener, AutoCloseable {
  /// How often versions are looked at.
  public static final Duration PERIOD = Duration.ofSeconds(4);

  private static final Logger LOG = LoggerFactory.getLogger(VersionTimer.class);

  private final VersionMonitor monitor;
  private final ReadableLog readable;
  private final OutdatedChecks checks;
  private final DowngradeReadiness downgrade;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("versions").daemon().factory());

  private VersionTimer(
      VersionMonitor monitor,
      ReadableLog readable,
      OutdatedChecks checks,
      DowngradeReadiness downgrade) {
    this.monitor = monitor;
    this.readable = readable;
    this.checks = checks;
    this.downgrade = downgrade;
  }

  public static VersionTimer start(
      VersionMonitor monitor,
      ReadableLog readable,
      OutdatedChecks checks,
      DowngradeReadiness downgrade) {
    VersionTimer timer = new VersionTimer(monitor, readable, checks, downgrade);
    long period = PERIOD.toMillis();
    var _ = timer.thread.scheduleWithFixedDelay(timer::look, period, period, TimeUnit.MILLISECONDS);
    return timer;
  }

  /// A new leader does not wait for the next turn: clients of a new cluster wait for its version.
  @Override
  public void leads() {
    lookSoon();
  }

  /// Nor does a lowered version: tools replace a member as soon as it reports that version.
  @Override
  public void applied(Answered answered) {
    if (answered.result() instanceof ApplyResult.ClusterVersionSet && downgrade.isOwed()) {
      lookSoon();
    }
  }

  private void lookSoon() {
    try {
      thread.execute(this::look);
    } catch (RejectedExecutionException ended) {
      LOG.atDebug().log("the member ends before it looks at the versions");
    }
  }

  /// A failure must not end the timer: the cluster's version would stand still.
  private void look() {
    try {
      monitor.look();
      downgrade.look();
      readable.look();
      checks.look();
    } catch (IOException | RuntimeException failure) {
      LOG.atError().setCause(failure).log("failed to look at the members' versions");
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
