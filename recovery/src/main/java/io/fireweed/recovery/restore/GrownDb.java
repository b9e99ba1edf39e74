package io.fireweed.recovery.restore;

import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.Compaction;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.host.Room;
import java.io.IOException;
import java.nio.file.Path;

/// Defragments a new member's db if [DbEdit] has made it more than 1 % larger.
///
/// The edit copies every page that it changes, and etcd counts the old ones against its quota. That
/// is much if a bump follows a large value, or if many keys are left out.
final class GrownDb {
  private static final int SPARE_PERCENT = 1;

  /// What every edit adds: the members, the meta bucket, a path of branches and the free list.
  private static final int SPARE_PAGES = 12;

  private GrownDb() {}

  /// Without room for a second copy, the db stays as it is. {@return its size afterwards}
  static long shrink(Disk disk, Path db, long bytesBefore, long bytesAfter) throws IOException {
    long spareBytes =
        bytesBefore * SPARE_PERCENT / 100 + (long) SPARE_PAGES * BulkOptions.ETCD.pageSize();
    if (bytesAfter <= bytesBefore + spareBytes || !Room.fits(db, bytesAfter)) {
      return bytesAfter;
    }
    Path smaller = db.resolveSibling("db.tmp");
    long smallerBytes;
    try (DbFile grown = DbFile.open(disk, db);
        ReadTx tx = grown.read();
        DiskFile file = disk.create(smaller)) {
      Meta _ = Compaction.copy(tx, file, BulkOptions.ETCD);
      file.force();
      smallerBytes = file.size();
    }
    disk.replace(smaller, db);
    disk.forceDirectory(db.resolveSibling(""));
    return smallerBytes;
  }
}
