package io.fireweed.undo.browse;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.restore.history.Moment;
import io.fireweed.restore.history.MomentCursor;
import io.fireweed.undo.changes.DeletionWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The keys of one moment as folders with counts and sizes. It belongs to one thread.
public final class MomentTree implements AutoCloseable {
  static final int PAGE_ENTRIES = 200;

  /// A page of very long keys ends early.
  static final int PAGE_CHARS = 1 << 20;

  private static final int LABEL_BYTES = 300;
  private static final int PROGRESS_KEYS = 1 << 14;

  private final Moment moment;
  private final TreeSizes sizes;

  /// A folder or a key.
  ///
  /// @param id of a [Place], or the key as [Printable] text
  /// @param modified the revision of a key's last write; 0 for a folder
  public record Entry(
      String id, String label, boolean isFolder, long keys, long bytes, long modified) {}

  /// @param next after which the next page begins
  public record Page(List<Entry> entries, Optional<Bytes> next) {}

  /// @param moment of all keys; it closes with this
  MomentTree(Moment moment, Progress progress) {
    this.moment = moment;
    try {
      this.sizes = new TreeSizes(moment, progress);
    } catch (RuntimeException | OutOfMemoryError failure) {
      moment.close();
      throw failure;
    }
  }

  static String label(Bytes name) {
    return Printable.text(name, LABEL_BYTES);
  }

  Moment moment() {
    return moment;
  }

  public boolean hasObjects() {
    return !sizes.namespaces().isEmpty();
  }

  public Optional<KeyValue> find(Bytes key) {
    MomentCursor keys = moment.cursorFrom(key);
    return keys.next() && keys.key().equals(key) ? Optional.of(keys.row()) : Optional.empty();
  }

  public Size size(Place place) {
    return switch (place) {
      case Place.Prefix(Bytes prefix) -> sizes.findLarge(prefix).orElseGet(() -> count(prefix));
      case Place.Objects _ ->
          sizes.namespaces().stream()
              .map(name -> size(new Place.Namespace(name)))
              .reduce(Size.NONE, Size::plus);
      case Place.Namespace(String name) ->
          sizes.kinds(name).values().stream().reduce(Size.NONE, Size::plus);
      case Place.Kind(String namespace, Bytes resource) ->
          sizes.kinds(namespace).getOrDefault(resource, Size.NONE);
    };
  }

  private Size count(Bytes prefix) {
    Size size = Size.NONE;
    for (MomentCursor keys = moment.cursorFrom(prefix);
        keys.next() && keys.key().startsWith(prefix); ) {
      size = size.plus(new Size(1, keys.value().byteSize()));
    }
    return size;
  }

  /// {@return what stands right in a place}
  ///
  /// @param after the `next` of the page before
  public Page list(Place place, Optional<Bytes> after) {
    Filling page = new Filling();
    switch (place) {
      case Place.Prefix(Bytes prefix) -> listBySlashes(prefix, after, page);
      case Place.Objects _ -> {
        for (String name :
            after
                .map(last -> sizes.namespaces().tailSet(last.toUtf8(), false))
                .orElse(sizes.namespaces())) {
          if (!page.add(Bytes.ofUtf8(name), () -> folder(new Place.Namespace(name)))) {
            break;
          }
        }
      }
      case Place.Namespace(String name) ->
          sizes.kinds(name).keySet().stream()
              .sorted()
              .filter(resource -> after.filter(last -> resource.compareTo(last) <= 0).isEmpty())
              .forEach(
                  resource -> page.add(resource, () -> folder(new Place.Kind(name, resource))));
      case Place.Kind _ ->
          scan(
              place,
              after,
              _ -> true,
              key -> label(Bytes.ofUtf8(ObjectKey.findLikely(key).orElseThrow().name())),
              page,
              Progress.NONE);
    }
    return page.end();
  }

  /// {@return the keys anywhere below a place that contain a text, in any letter case}
  public Page search(Place place, String text, Optional<Bytes> after, Progress progress) {
    String wanted = text.toLowerCase(Locale.ROOT);
    Filling page = new Filling();
    scan(
        place,
        after,
        key ->
            Printable.text(key).toLowerCase(Locale.ROOT).contains(wanted)
                || ObjectKey.findLikely(key)
                    .filter(object -> object.told().toLowerCase(Locale.ROOT).contains(wanted))
                    .isPresent(),
        key -> place instanceof Place.Prefix ? label(key) : DeletionWords.name(key),
        page,
        progress);
    return page.end();
  }

  private void scan(
      Place place,
      Optional<Bytes> after,
      Predicate<Bytes> test,
      Function<Bytes, String> label,
      Filling page,
      Progress progress) {
    Bytes start = place.start();
    MomentCursor keys = moment.cursorFrom(later(start, after));
    for (long seen = 1; keys.next() && keys.key().startsWith(start); seen++) {
      Bytes key = keys.key();
      if (!after.equals(Optional.of(key))
          && place.contains(key)
          && test.test(key)
          && !page.add(key, () -> key(keys, label.apply(key)))) {
        return;
      }
      if (seen % PROGRESS_KEYS == 0) {
        progress.update("searching", seen, moment.keyCount(), Progress.Unit.ITEMS);
      }
    }
  }

  private static Bytes later(Bytes start, Optional<Bytes> after) {
    return after.filter(last -> last.compareTo(start) > 0).orElse(start);
  }

  /// A subfolder is passed in one step, so a page costs the same in a folder of any size.
  private void listBySlashes(Bytes prefix, Optional<Bytes> after, Filling page) {
    MomentCursor keys = moment.cursorFrom(later(prefix, after));
    while (keys.next() && keys.key().startsWith(prefix)) {
      MomentCursor at = keys;
      Bytes key = keys.key();
      int end = prefix.length();
      while (end < key.length() && !Place.endsFolder(key, end)) {
        end++;
      }
      boolean isFolder = end < key.length();
      Bytes child = isFolder ? key.slice(0, end + 1) : key;
      if (!after.equals(Optional.of(child))
          && !page.add(
              child,
              () ->
                  isFolder
                      ? folder(new Place.Prefix(child))
                      : key(
                          at,
                          label(
                              key.length() == prefix.length()
                                  ? key
                                  : key.slice(prefix.length(), key.length()))))) {
        return;
      }
      if (isFolder) {
        keys = moment.cursorFrom(key.slice(0, end).plus(Bytes.of((byte) ('/' + 1))));
      }
    }
  }

  private Entry folder(Place place) {
    Size size = size(place);
    return new Entry(place.id(), place.label(), /* isFolder= */ true, size.keys(), size.bytes(), 0);
  }

  private static Entry key(MomentCursor at, String label) {
    return new Entry(
        Printable.text(at.key()),
        label,
        /* isFolder= */ false,
        1,
        at.value().byteSize(),
        at.modRevision());
  }

  @Override
  public void close() {
    moment.close();
  }

  private static final class Filling {
    private final List<Entry> entries = new ArrayList<>();
    private Bytes last = Bytes.EMPTY;
    private long chars;
    private boolean hasMore;

    /// {@return whether there was room}
    boolean add(Bytes position, Supplier<Entry> entry) {
      hasMore = entries.size() == PAGE_ENTRIES || chars > PAGE_CHARS;
      if (!hasMore) {
        entries.add(entry.get());
        chars += entries.getLast().id().length();
        last = position;
      }
      return !hasMore;
    }

    Page end() {
      return new Page(List.copyOf(entries), hasMore ? Optional.of(last) : Optional.empty());
    }
  }
}
