package io.fireweed.restore.point;

import io.fireweed.format.schema.Revision;
import io.fireweed.restore.locks.DroppedLocks;
import java.util.Optional;
import java.util.Set;

/// The stale locks that a restore leaves out of its point.
///
/// @param rows of the bucket `key`
/// @param locks the same keys for the restore record; absent if locks are kept, and for a file
public record LeftOut(Set<Revision> rows, Optional<DroppedLocks> locks) {
  static final LeftOut NOTHING = new LeftOut(Set.of(), Optional.empty());

  public LeftOut {
    rows = Set.copyOf(rows);
  }
}
