package io.fireweed.archive.catalog;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The ranges of file names that some chains of one folder take up.
///
/// Segments sort by their first revision. Hashes sort by their compact revision and then by their
/// own, and a base has both in its name.
public final class SkippedNames {
  /// Names sort by revision only below this revision, where the number still begins with a zero.
  static final long SORTED_REVISIONS = 100_000_000_000L;

  /// The end of each range, by its start. Both are prefixes of names.
  private final NavigableMap<String, String> ranges = new TreeMap<>();

  /// @param chains in order
  SkippedNames(List<UnlistedChain> chains) {
    int first = 0;
    for (int i = 0; i < chains.size(); i++) {
      if (i + 1 == chains.size() || !chains.get(i).next().equals(chains.get(i + 1).base())) {
        add(chains.get(first).base(), chains.get(i).next());
        first = i + 1;
      }
    }
  }

  /// {@return the ranges of all chains before a base}
  public static SkippedNames before(ObjectName base) {
    SkippedNames names = new SkippedNames(List.of());
    for (ObjectKind kind : ObjectKind.values()) {
      if (base.to() < SORTED_REVISIONS && (kind == ObjectKind.SEGMENT || kind.isHash())) {
        names.ranges.put(ObjectName.prefix(kind, 0, 0), startAt(base, kind));
      }
    }
    return names;
  }

  private void add(ObjectName first, ObjectName until) {
    for (ObjectKind kind : ObjectKind.values()) {
      if (kind == ObjectKind.SEGMENT || kind.isHash()) {
        ranges.put(startAt(first, kind), startAt(until, kind));
      }
    }
  }

  private static String startAt(ObjectName base, ObjectKind kind) {
    // Before the first compaction a base says 1, and a hash says 0.
    return kind == ObjectKind.SEGMENT
        ? ObjectName.prefix(kind, base.to(), 0)
        : ObjectName.prefix(kind, base.from() == 1 ? 0 : base.from(), base.to());
  }

  /// {@return the end of the range that contains a file name}
  public Optional<String> findEnd(String file) {
    Map.Entry<String, String> range = ranges.floorEntry(file);
    return range != null && file.compareTo(range.getValue()) < 0
        ? Optional.of(range.getValue())
        : Optional.empty();
  }

  boolean has(ObjectName name) {
    return findEnd(name.text()).isPresent();
  }

  /// {@return the listing of a folder without the skipped names}
  List<ObjectStore.Entry> listOthers(ObjectStore store, String path) throws IOException {
    return store.list(
        path, (folder, file) -> folder.equals(path) ? findEnd(file) : Optional.empty());
  }
}
