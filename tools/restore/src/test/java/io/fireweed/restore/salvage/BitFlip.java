package io.fireweed.restore.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/// Damages one bit of a row, so that every page and row of the db still looks sound.
final class BitFlip {
  private BitFlip() {}

  /// @param revision whose first row it is
  /// @param at byte of the row's value; below 0 from its end
  static void inRow(Disk disk, Path db, long revision, int at) throws IOException {
    long offset;
    try (DbFile file = DbFile.open(disk, db);
        ReadTx tx = file.read()) {
      Cursor rows = tx.requireBucket(EtcdBucket.KEY.bytes()).cursor();
      assertThat(rows.seek(RevisionKey.put(Revision.of(revision)).encode().segment())).isTrue();
      long start = rows.value().address() - file.image().address();
      offset = at < 0 ? start + rows.value().byteSize() + at : start + at;
    }
    try (RandomAccessFile file = new RandomAccessFile(db.toFile(), "rw")) {
      file.seek(offset);
      int value = file.read();
      file.seek(offset);
      file.write(value ^ 1);
    }
  }
}
