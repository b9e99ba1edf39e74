package io.fireweed.restore.locks;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.RowListener;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Follows the leased keys of a point through the newest segments and ticks.
final class RecentChanges implements RowListener {
  /// Segments from before an earlier search are read only up to this stored size, which takes
  /// seconds. The changes since an old point can be far larger than a db.
  static final long MAX_REREAD_BYTES = 64 << 20;

  private final Map<Bytes, LockSearch.Leased> leased = new HashMap<>();
  private final SortedMap<Integer, StaleLocks.Lock> staleByPosition = new TreeMap<>();
  private final KeyValueView view = new KeyValueView();
  private final Origin where = new Origin("a row", 0);
  private Optional<String> unread = Optional.empty();

  private RecentChanges(List<LockSearch.Leased> keys) {
    keys.forEach(one -> leased.put(one.key(), one));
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

  /// {@return the keys whose last change in a timeline took them from their lease}
  static StaleLocks compare(List<LockSearch.Leased> keys, Timeline timeline) throws IOException {
    RecentChanges changes = new RecentChanges(keys);
    timeline.read(changes);
    return new StaleLocks(List.copyOf(changes.staleByPosition.values()), changes.unread);
  }

  @Override
  public void row(Row row, WriteTime seen) {
    view.require(row.value(), 0, row.value().byteSize(), where);
    LockSearch.Leased old = leased.get(Bytes.of(view.key()));
    if (old == null) {
      return;
    }
    if (row.isTombstone()) {
      staleByPosition.put(old.position(), old.stale(StaleLocks.Fate.DELETED));
    } else if (view.lease() != old.lease()) {
      staleByPosition.put(old.position(), old.stale(StaleLocks.Fate.MOVED));
    } else {
      staleByPosition.remove(old.position());
    }
  }

  @Override
  public void kept(Row row, WriteTime seen) {
    row(row, seen);
  }

  @Override
  public void gap(Gap gap) {
    if (gap.isLoss()) {
      unread = Optional.of("the backups lack " + gap.told());
    }
  }

  @Override
  public void restored(Restoration restoration) {
    // A restored cluster keeps the ids of its leases, so its rows compare like any others.
  }
}
