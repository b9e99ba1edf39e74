package io.fireweed.host;

import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.Compaction;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;

/// The one rule for a db that was changed in place: it is written anew if that saves more than 1 %.
///
/// Such changes leave pages free or half empty, and etcd counts those against its quota. Without
/// room for a second copy the db stays as it is, because a larger db is better than none.
public final class Defragmentation {
  private static final int SPARE_PERCENT = 1;

  /// What any transaction adds: a leaf, the branches above it, and the small buckets.
  private static final int SPARE_PAGES = 12;

  private Defragmentation() {}

  /// @param leastBytes what the same rows are known to fit into
  public static boolean isTight(long sizeBytes, long leastBytes) {
    long spareBytes =
        leastBytes * SPARE_PERCENT / 100 + (long) SPARE_PAGES * BulkOptions.ETCD.pageSize();
    return sizeBytes <= leastBytes + spareBytes;
  }

  /// Applies the rule to a db that nobody has open. Nothing is synced.
  ///
  /// @return whether the file was replaced
  public static boolean applyTo(Disk disk, Path db, long leastBytes) throws IOException {
    Path smaller = db.resolveSibling(db.getFileName() + ".tmp");
    try (DbFile loose = DbFile.open(disk, db);
        ReadTx tx = loose.read()) {
      if (isTight(tx.sizeBytes(), leastBytes) || !Room.fits(db, leastBytes)) {
        return false;
      }
      try (DiskFile file = WriteBehind.to(disk.create(smaller))) {
        Meta _ = Compaction.copySound(tx, file, BulkOptions.ETCD);
      }
      // ext4 would write the whole file out before it lets it replace another.
      disk.delete(db);
      disk.rename(smaller, db);
      return true;
    } finally {
      disk.delete(smaller);
    }
  }
}
