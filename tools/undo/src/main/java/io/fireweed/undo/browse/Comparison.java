package io.fireweed.undo.browse;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.restore.history.KeyDifference;
import io.fireweed.restore.history.MomentDiff;
import io.fireweed.undo.changes.DeletionWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// How a place differs between two moments: the counts of all, and one page of the keys.
///
/// A key that was written again with the same value does not count.
///
/// @param next after which the next page begins
public record Comparison(
    long added, long removed, long changed, List<Entry> entries, Optional<Bytes> next) {
  private static final int PAGE_ENTRIES = 100;
  private static final int PROGRESS_KEYS = 1 << 14;

  public enum Kind {
    ADDED,
    REMOVED,
    CHANGED
  }

  /// @param key as [Printable] text
  public record Entry(String key, String label, Kind change, List<Values.Field> fields) {}

  /// @param after the `next` of the page before
  public static Comparison of(
      MomentTree from,
      MomentTree to,
      Place place,
      Optional<Bytes> after,
      Values values,
      Progress progress) {
    Filling page = new Filling(after, values);
    long total = from.moment().keyCount() + to.moment().keyCount();
    AtomicLong seen = new AtomicLong();
    MomentDiff counts =
        MomentDiff.compare(
            from.moment(),
            to.moment(),
            key -> {
              if (seen.incrementAndGet() % PROGRESS_KEYS == 0) {
                progress.update("comparing", seen.get(), total, Progress.Unit.ITEMS);
              }
              return place.contains(key);
            },
            page::take);
    return new Comparison(
        counts.added(),
        counts.removed(),
        counts.changed(),
        List.copyOf(page.entries),
        page.last.filter(_ -> page.hasMore));
  }

  private static final class Filling {
    private final Values values;
    private final List<Entry> entries = new ArrayList<>();
    private Optional<Bytes> last;
    private long chars;
    private boolean hasMore;

    Filling(Optional<Bytes> after, Values values) {
      this.last = after;
      this.values = values;
    }

    void take(KeyDifference difference) {
      switch (difference) {
        case KeyDifference.Added(KeyValue row) -> add(row.key(), Kind.ADDED, List::of);
        case KeyDifference.Removed(KeyValue row) -> add(row.key(), Kind.REMOVED, List::of);
        case KeyDifference.Changed(KeyValue old, KeyValue now) ->
            add(now.key(), Kind.CHANGED, () -> values.compare(old, now));
        case KeyDifference.Touched _ -> {}
      }
    }

    private void add(Bytes key, Kind kind, Supplier<List<Values.Field>> fields) {
      if (last.filter(shown -> key.compareTo(shown) <= 0).isPresent()) {
        return;
      }
      hasMore = entries.size() == PAGE_ENTRIES || chars > MomentTree.PAGE_CHARS;
      if (!hasMore) {
        entries.add(new Entry(Printable.text(key), DeletionWords.name(key), kind, fields.get()));
        chars += entries.getLast().key().length();
        last = Optional.of(key);
      }
    }
  }
}
