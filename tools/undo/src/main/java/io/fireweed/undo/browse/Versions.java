package io.fireweed.undo.browse;

import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.history.KeyEvent;
import io.fireweed.undo.changes.KeyLog;
import io.fireweed.undo.changes.OpenTimeline;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// The versions of one key around a revision.
///
/// @param versions the newest first
/// @param hasEarlier whether the repository goes further back than was read
public record Versions(List<Version> versions, boolean hasEarlier, List<String> warnings) {
  /// So many are kept up to the revision, and as many after it.
  private static final int MAX_EACH_SIDE = 50;

  public enum Kind {
    CREATED,
    CHANGED,
    DELETED
  }

  /// @param fields against the version before it
  public record Version(
      long revision, Optional<Instant> time, Kind change, long bytes, List<Values.Field> fields) {}

  private record Event(KeyEvent event, WriteTime seen, Optional<KeyValue> before) {}

  static Versions read(OpenTimeline open, Bytes key, long around, Values values)
      throws IOException {
    KeyLog log = KeyLog.read(open, Optional.of(key), _ -> false);
    Deque<Event> kept = new ArrayDeque<>();
    AtomicLong laterCount = new AtomicLong();
    AtomicLong leftCount = new AtomicLong();
    log.forEach(
        key,
        (event, seen) -> {
          boolean isLater = event.revision().main() > around;
          if (isLater && laterCount.incrementAndGet() > MAX_EACH_SIDE) {
            leftCount.incrementAndGet();
            return;
          }
          Optional<KeyValue> before =
              !kept.isEmpty() && kept.getLast().event() instanceof KeyEvent.Put(_, KeyValue row)
                  ? Optional.of(row)
                  : Optional.empty();
          kept.addLast(new Event(event, seen, before));
          if (!isLater && kept.size() > MAX_EACH_SIDE) {
            kept.removeFirst();
            leftCount.incrementAndGet();
          }
        });
    List<String> warnings = Periods.warnings(open.timeline(), log.gaps());
    if (leftCount.get() > 0) {
      warnings.add(
          Humanize.count(leftCount.get(), "version")
              + " further from this moment not shown; fireweed log prints all");
    }
    return new Versions(
        kept.reversed().stream().map(event -> version(event, values)).toList(),
        open.timeline().after() > open.timeline().oldest(),
        warnings);
  }

  private static Version version(Event event, Values values) {
    long revision = event.event().revision().main();
    return switch (event.event()) {
      case KeyEvent.Tombstone _ ->
          new Version(revision, event.seen().findTime(), Kind.DELETED, 0, List.of());
      case KeyEvent.Put(_, KeyValue row) ->
          new Version(
              revision,
              event.seen().findTime(),
              row.version() == 1 ? Kind.CREATED : Kind.CHANGED,
              row.value().length(),
              event
                  .before()
                  .filter(before -> before.createRevision() == row.createRevision())
                  .map(before -> values.compare(before, row))
                  .orElse(List.of()));
    };
  }
}
