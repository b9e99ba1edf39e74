package io.fireweed.undo.changes;

import io.fireweed.archive.point.replay.Scratch;
import java.io.IOException;

/// Recognises the objects that a program rewrites all the time, as an autoscaler does with the
/// ConfigMap of its status.
final class Streaks implements AutoCloseable {
  static final long MAX_PAUSE_MILLIS = 70_000;
  private static final long MIN_MILLIS = 300_000;
  private static final long MIN_COUNT = 10;

  private static final int FIRST = 0;
  private static final int LAST = 1;
  private static final int COUNT = 2;

  /// By key, the times of the first and the last write of its streak, and their number.
  private final LongTable streaks;

  Streaks(Scratch scratch) throws IOException {
    this.streaks = new LongTable(scratch.fresh("streaks"), 3);
  }

  /// Takes a write. {@return whether its key has been written steadily for minutes}
  boolean extend(long key, Step step) throws IOException {
    long[] streak = streaks.get(key);
    if (streak[COUNT] == 0 || step.earliestMillis() - streak[LAST] > MAX_PAUSE_MILLIS) {
      streak[FIRST] = step.seen().byMillis();
      streak[COUNT] = 0;
    }
    streak[LAST] = step.seen().byMillis();
    streak[COUNT]++;
    streaks.put(key, streak);
    long millis = streak[LAST] - streak[FIRST];
    // Backups that are far apart do not show the pauses, so the mean pause must be short too.
    return streak[COUNT] >= MIN_COUNT
        && millis >= MIN_MILLIS
        && millis <= streak[COUNT] * MAX_PAUSE_MILLIS;
  }

  void forget(long key) {
    streaks.remove(key);
  }

  @Override
  public void close() {
    streaks.close();
  }
}
