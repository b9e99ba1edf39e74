package io.fireweed.restore.locks;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.later.LaterRows;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Follows the leased keys of a point through later rows, such as those of the newest segments and
/// ticks.
final class RecentChanges implements LaterRows.Reader {
  /// Segments from before an earlier search are read only up to this stored size, which takes
  /// seconds. The changes since an old point can be far larger than a db.
  static final long MAX_REREAD_BYTES = 64 << 20;

  private final Map<Bytes, LeasedKey> leased = new HashMap<>();
  private final SortedMap<Integer, StaleLocks.Lock> staleByPosition = new TreeMap<>();

  private RecentChanges(List<LeasedKey> keys) {
    keys.stream().filter(LeasedKey::mayBeLock).forEach(one -> leased.put(one.key(), one));
  }

  /// {@return the revision after which to read} Every segment since `searched` comes after it.
  ///
  /// @param last the revision of the newest backup
  static long start(List<Folder> folders, long point, long last, Instant searched) {
    List<Map.Entry<ObjectName, Long>> segments =
        folders.stream()
            .flatMap(folder -> folder.objects().entrySet().stream())
            .filter(one -> one.getKey().kind() == ObjectKind.SEGMENT)
            .filter(one -> point < one.getKey().to() && one.getKey().to() <= last)
            .filter(one -> one.getKey().timeOrEpoch().isBefore(searched))
            .sorted(Map.Entry.comparingByKey(ObjectName.ORDER.reversed()))
            .toList();
    long sizeBytes = 0;
    for (Map.Entry<ObjectName, Long> segment : segments) {
      sizeBytes += segment.getValue();
      if (sizeBytes > MAX_REREAD_BYTES) {
        return segment.getKey().to();
      }
    }
    return point;
  }

  /// {@return the locks whose last change among some rows took them from their lease, and the data
  /// whose last lease among those rows is another}
  static StaleLocks compare(List<LeasedKey> keys, LaterRows rows) throws IOException {
    RecentChanges changes = new RecentChanges(keys);
    Optional<String> unread = rows.read(changes);
    return new StaleLocks(List.copyOf(changes.staleByPosition.values()), unread);
  }

  @Override
  public void row(long revision, KeyValueView view) {
    LeasedKey old = leased.get(Bytes.of(view.key()));
    if (old == null) {
      return;
    }
    if (old.use() == LeasedKey.Use.DATA) {
      if (view.lease() == old.lease()) {
        staleByPosition.remove(old.position());
      } else if (view.lease() != 0) {
        staleByPosition.put(old.position(), old.stale(StaleLocks.Fate.DISPUTED));
      }
    } else if (view.version() == 0) {
      staleByPosition.put(old.position(), old.stale(StaleLocks.Fate.DELETED));
    } else if (old.isTakenBy(view.lease(), view.value())) {
      staleByPosition.put(old.position(), old.stale(StaleLocks.Fate.MOVED));
    } else {
      staleByPosition.remove(old.position());
    }
  }
}
