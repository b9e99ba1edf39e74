package io.fireweed.server.watch;

import io.fireweed.storage.watch.History;
import io.fireweed.storage.watch.WatchHub;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// What watches need by the clock: those that are behind catch up, and streams are told of
/// progress. Whoever drives it brings thread, clock and chance.
public final class WatchTurns {
  static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// How often receivers that were full are tried.
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final WatchHub hub;
  private final History history;
  private final ProgressTimes progress;
  private final LongSupplier nanoClock;

  public WatchTurns(
      WatchHub hub,
      History history,
      Duration progressInterval,
      LongSupplier nanoClock,
      RandomGenerator random) {
    this.hub = hub;
    this.history = history;
    this.progress = new ProgressTimes(progressInterval.toNanos(), random);
    this.nanoClock = nanoClock;
  }

  /// Does what is due. {@return nanoseconds until the next turn}
  public long turn() {
    long began = nanoClock.getAsLong();
    long untilProgress = progress.tell(began);
    boolean more = catchUp();
    long took = nanoClock.getAsLong() - began;
    long idle = hub.behindCount() > 0 ? RETRY_NANOS : IDLE_NANOS;
    // A history that takes long to read leaves as much time to others as it took.
    return Math.clamp(untilProgress - took, 0, more ? Math.min(took, RETRY_NANOS) : idle);
  }

  /// {@return whether another round would find something to do}
  private boolean catchUp() {
    if (hub.behindCount() == 0) {
      return false;
    }
    hub.unblock();
    return hub.catchUp(history);
  }

  /// Tells a stream of progress from now on. {@return whether that is new}
  boolean add(WatchStream stream) {
    return progress.add(stream, nanoClock.getAsLong());
  }

  void remove(WatchStream stream) {
    progress.remove(stream);
  }
}
