package io.fireweed.server.watch;

import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that takes the [WatchTurns] of a running member.
final class WatchTicker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WatchTicker.class);

  private final WatchTurns turns;
  private final Thread thread;
  private volatile boolean stopping;

  WatchTicker(WatchTurns turns) {
    this.turns = turns;
    this.thread = Thread.ofPlatform().name("watch-ticker").daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /// There may be somebody to catch up.
  void wake() {
    LockSupport.unpark(thread);
  }

  private void run() {
    while (!stopping) {
      try {
        LockSupport.parkNanos(this, turns.turn());
      } catch (RuntimeException failed) {
        LOG.atError().setCause(failed).log("failed to read history for watchers");
        LockSupport.parkNanos(this, WatchTurns.IDLE_NANOS);
      }
    }
  }

  @Override
  public void close() {
    stopping = true;
    wake();
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
