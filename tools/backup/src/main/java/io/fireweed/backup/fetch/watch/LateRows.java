package io.fireweed.backup.fetch.watch;

import io.fireweed.archive.rows.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Dates the rows of a watch that is behind, as on a slow link during a burst of large writes.
///
/// A row usually gets the time of its arrival. But if a read has shown its revision well before,
/// the row is at least as old as that read's answer. Safe for several threads.
final class LateRows {
  /// A watch that keeps up also delivers a revision a little after a read has shown it.
  private static final Duration USUAL_DELAY = Duration.ofSeconds(1);

  /// When a read first showed each revision that the watch has not delivered.
  private final NavigableMap<Long, Long> shownNanos = new TreeMap<>();

  /// The time that the last row got. No later row gets an earlier one.
  private long datedNanos;

  /// Whole revisions, and how long before their arrival they were known to exist.
  record Dated(List<Row> rows, Duration age) {}

  LateRows(long nowNanos) {
    this.datedNanos = nowNanos;
  }

  /// Notes that a read has been answered with the cluster's revision.
  synchronized void shown(long revision, long nowNanos) {
    shownNanos.putIfAbsent(revision, nowNanos);
  }

  /// {@return the rows that have just arrived, in their order, split where their age changes}
  synchronized List<Dated> date(List<Row> rows, long nowNanos) {
    List<Dated> parts = new ArrayList<>();
    for (int from = 0, to = 0; from < rows.size(); from = to) {
      Map.Entry<Long, Long> read = shownNanos.ceilingEntry(rows.get(from).main());
      if (read == null || nowNanos - read.getValue() <= USUAL_DELAY.toNanos()) {
        to = rows.size();
        datedNanos = nowNanos;
      } else {
        while (to < rows.size() && rows.get(to).main() <= read.getKey()) {
          to++;
        }
        datedNanos += Math.max(0, read.getValue() - datedNanos);
      }
      parts.add(new Dated(rows.subList(from, to), Duration.ofNanos(nowNanos - datedNanos)));
    }
    shownNanos.headMap(rows.getLast().main(), true).clear();
    return parts;
  }
}
