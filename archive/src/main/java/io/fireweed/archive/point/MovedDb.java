package io.fireweed.archive.point;

import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.Compaction;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.SnapshotSeal;
import io.fireweed.format.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;

/// Makes the file of a point from what a [MovingDb] has left.
///
/// Changes in place leave pages free or half empty, and etcd counts those against its quota. So the
/// db is defragmented if that saves more than 1 %. Without room for a second copy it stays as it
/// is, because a larger db is better than none.
final class MovedDb {
  private static final int SPARE_PERCENT = 1;
  private static final int SPARE_PAGES = 4;

  private MovedDb() {}

  /// @param moved is used up
  /// @param freeBytes of its free pages
  /// @param target becomes a db without a digest
  static void finish(Scratch scratch, Path moved, long freeBytes, Path target) throws IOException {
    if (defragment(scratch, moved, freeBytes, target)) {
      scratch.disk().delete(moved);
    } else {
      SnapshotSeal.trim(scratch.disk(), moved);
      scratch.disk().rename(moved, target);
    }
  }

  /// {@return whether the target was written}
  private static boolean defragment(Scratch scratch, Path moved, long freeBytes, Path target)
      throws IOException {
    try (DbFile db = DbFile.open(scratch.disk(), moved);
        ReadTx tx = db.read()) {
      // Only half-empty pages need a walk to be found, and the cluster is down meanwhile.
      long usedBytes = tx.sizeBytes() - freeBytes;
      if (!scratch.hasRoom(usedBytes)
          || (isCloseTo(tx, usedBytes)
              && isCloseTo(tx, Compaction.sizeBytes(tx, BulkOptions.ETCD)))) {
        return false;
      }
      try (DiskFile file = scratch.disk().create(target)) {
        Meta _ = Compaction.copySound(tx, file, BulkOptions.ETCD);
      }
      return true;
    }
  }

  private static boolean isCloseTo(ReadTx db, long leastBytes) {
    long spareBytes =
        leastBytes * SPARE_PERCENT / 100 + (long) SPARE_PAGES * BulkOptions.ETCD.pageSize();
    return db.sizeBytes() <= leastBytes + spareBytes;
  }
}
