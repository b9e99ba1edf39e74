package io.fireweed.bench;

import io.fireweed.fixtures.Eventually;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// When the mark of a standby first had each revision. The agent is not asked.
final class StandbyArrivals implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Duration LOOK = Duration.ofMillis(20);
  private static final Pattern REVISION = Pattern.compile("(?s)\\nto (\\d+)\\n.*\\nsha256 ");

  private final Path mark;
  private final NavigableMap<Long, Long> keptNanos = new ConcurrentSkipListMap<>();
  private final Thread thread;

  /// Returns when the standby has its first db.
  ///
  /// @param dir `standby.dir`
  StandbyArrivals(Path dir) {
    this.mark = dir.resolve("bench/mark");
    this.thread = Thread.ofPlatform().daemon().start(this::watch);
    Eventually.within(PATIENCE, () -> "the first " + mark, () -> !keptNanos.isEmpty());
  }

  private void watch() {
    while (Waiting.hasPaused(LOOK)) {
      try {
        Matcher found = REVISION.matcher(Files.readString(mark));
        if (found.find()) {
          keptNanos.putIfAbsent(Long.parseLong(found.group(1)), System.nanoTime());
        }
      } catch (IOException changing) {
        // There is no mark while the db moves.
      }
    }
  }

  /// {@return the lag of each stored revision in milliseconds, ascending, once it has them all}
  double[] lagsBehind(NavigableMap<Long, Long> storedNanos) {
    Eventually.within(
        PATIENCE,
        () -> "the last write in the standby",
        () -> keptNanos.ceilingKey(storedNanos.lastKey()) != null);
    return Arrivals.lags(storedNanos, keptNanos);
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
