package io.fireweed.restore.salvage;

import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wal.WalRecord;
import io.fireweed.format.wal.WalRecord.EntryRecord;
import io.fireweed.format.wal.WalRecord.StateRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Notes the membership changes of a log while it is read, and from when on each was in force.
///
/// A change takes effect when it is applied, soon after its commit. Entries that were in flight
/// then may still be committed by the old voters. So this waits for the first entry that is written
/// after the log has recorded the change's commit, and for the commit of that entry. Every later
/// entry was committed by the new voters.
final class ChangeWatch implements Consumer<WalRecord> {
  /// More membership changes than this in one log are taken for damage.
  static final int MAX_CHANGES = 100_000;

  private final List<Seen> seen = new ArrayList<>();
  private final List<Seen> open = new ArrayList<>();

  /// @param inForceFrom entries from this index on were committed by the voters after the change
  record Change(long index, long inForceFrom) {}

  private static final class Seen {
    private final long index;
    private boolean isKnown;
    private long next;
    private boolean isNextKnown;
    private long inForceFrom = Long.MAX_VALUE;

    Seen(long index) {
      this.index = index;
    }

    void committed(long commit) {
      isNextKnown |= next > 0 && commit >= next;
      isKnown |= commit >= index;
    }

    void written(long entry) {
      if (isNextKnown) {
        inForceFrom = entry;
      } else if (isKnown && next == 0) {
        next = entry;
      }
    }
  }

  @Override
  public void accept(WalRecord walRecord) {
    if (walRecord instanceof EntryRecord entry) {
      if (!open.isEmpty()) {
        open.forEach(change -> change.written(entry.index()));
        open.removeIf(change -> change.inForceFrom != Long.MAX_VALUE);
      }
      if (entry.type() != EntryType.NORMAL && seen.size() < MAX_CHANGES) {
        Seen change = new Seen(entry.index());
        seen.add(change);
        open.add(change);
      }
    } else if (walRecord instanceof StateRecord state && !open.isEmpty()) {
      open.forEach(change -> change.committed(state.state().commit()));
    }
  }

  /// {@return all changes in file order, overwritten ones included}
  List<Change> changes() {
    return seen.stream().map(change -> new Change(change.index, change.inForceFrom)).toList();
  }
}
