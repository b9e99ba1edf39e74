package io.fireweed.recovery.settings;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.WalRecord;
import io.fireweed.format.wal.WalSurvey;
import io.fireweed.format.wire.Origin;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Reads from a member's log which members were removed, and how. A requested removal has the id of
/// its request, while a removal by `--force-new-cluster` has none. The log can be read while the
/// member runs.
///
/// @param changes the removals, in the order of the log
record LoggedRemovals(List<ConfChange> changes) {
  /// A removal has only ids. A longer entry adds or updates a member.
  private static final int MAX_REMOVAL_BYTES = 64;

  /// {@return the removals in a log; none if the log is unreadable or of another cluster}
  static LoggedRemovals of(MemberDir place, long cluster) {
    Disk disk = new LocalDisk();
    List<WalRecord.EntryRecord> changes = new ArrayList<>();
    List<ConfChange> removals = new ArrayList<>();
    try {
      WalSurvey log =
          LenientWal.scan(
              disk,
              place.walDir(),
              record -> {
                if (record instanceof WalRecord.EntryRecord entry
                    && entry.type() == EntryType.CONF_CHANGE
                    && entry.dataLength() <= MAX_REMOVAL_BYTES) {
                  changes.add(entry);
                }
              });
      if (log.metadata().filter(ids -> ids.clusterId() == cluster).isEmpty()) {
        return new LoggedRemovals(List.of());
      }
      for (WalRecord.EntryRecord entry : changes) {
        ConfChange change = read(disk, entry);
        if (change.type() == ConfChangeType.REMOVE_NODE) {
          removals.add(change);
        }
      }
    } catch (Fault | IOException unreadable) {
      return new LoggedRemovals(List.of());
    }
    return new LoggedRemovals(List.copyOf(removals));
  }

  /// {@return the ids of the members that were removed on request}
  Set<Long> requested() {
    Set<Long> requested = new HashSet<>();
    Set<Long> forced = new HashSet<>();
    changes.forEach(change -> (change.id() == 0 ? forced : requested).add(change.nodeId()));
    // A requested removal may never have been committed, and `--force-new-cluster` may then have
    // removed the member.
    requested.removeAll(forced);
    return Collections.unmodifiableSet(requested);
  }

  /// {@return whether the last removal was by `--force-new-cluster`, and of one of these members} A
  /// removal after that is of a member that was added since, and may have replaced one of them.
  boolean endWithForcing(List<Long> members) {
    return !changes.isEmpty()
        && changes.getLast().id() == 0
        && members.contains(changes.getLast().nodeId());
  }

  private static ConfChange read(Disk disk, WalRecord.EntryRecord entry) throws IOException {
    ByteBuffer data = ByteBuffer.allocate((int) entry.dataLength());
    try (DiskFile file = disk.openRead(entry.place().file())) {
      file.readFully(data, entry.dataOffset());
    }
    return ConfChange.decode(
        MemorySegment.ofArray(data.array()), new Origin("entry " + entry.index(), 0));
  }
}
