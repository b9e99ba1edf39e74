package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.FreelistStorage;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.bbolt.Txid;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovedDbTest {
  private static final Bytes KEPT = Bytes.ofUtf8("kept");
  private static final Bytes SPARE = Bytes.ofUtf8("spare");
  private static final int ROWS = 5000;

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"90, 0, false", "90, 1000, true", "50, 0, true"})
  void onlyFreeOrHalfEmptyPagesAreWorthACopy(int fillPercent, int deletedRows, boolean isCopied)
      throws IOException {
    try (Scratch scratch = new Scratch(folder)) {
      Path moved = scratch.fresh("moved");
      try (DiskFile file = scratch.disk().create(moved)) {
        BulkWriter writer =
            new BulkWriter(
                file, new BulkOptions(4096, new Txid(2), fillPercent, FreelistStorage.NONE));
        write(writer, KEPT, ROWS);
        write(writer, SPARE, deletedRows);
        Meta _ = writer.finish();
      }
      long sizeBytes;
      long freeBytes;
      try (Db db = Db.open(scratch.disk(), moved, DbOptions.copy())) {
        try (WriteTx tx = db.begin()) {
          boolean _ = tx.deleteBucket(SPARE);
          tx.commit();
        }
        sizeBytes = db.meta().sizeBytes();
        freeBytes = db.freeBytes();
      }
      Path target = scratch.fresh("target");

      MovedDb.finish(scratch, moved, freeBytes, target);

      assertThat(moved).doesNotExist();
      if (isCopied) {
        assertThat(Files.size(target)).isLessThan(sizeBytes * 9 / 10);
      } else {
        assertThat(target).hasSize(sizeBytes);
      }
    }
  }

  private static void write(BulkWriter writer, Bytes bucket, int rows) throws IOException {
    writer.startBucket(bucket);
    for (int row = 0; row < rows; row++) {
      writer.add(Bytes.ofLong(row).segment(), Bytes.of(new byte[row % 400]).segment());
    }
  }
}
