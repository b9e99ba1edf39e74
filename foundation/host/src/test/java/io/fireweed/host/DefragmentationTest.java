package io.fireweed.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.DefragmentedSize;
import io.fireweed.format.bbolt.FreelistStorage;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.Txid;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.hash.RowChecksum;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("formats")
class DefragmentationTest {
  private static final int ROWS = 5000;

  private final Disk disk = new LocalDisk();

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"90, false", "50, true"})
  void onlyALooseDbIsWrittenAnew(int fillPercent, boolean isWritten) throws IOException {
    Path db = folder.resolve("db");
    DefragmentedSize least = new DefragmentedSize();
    try (DiskFile file = WriteBehind.to(disk.create(db))) {
      BulkWriter writer =
          new BulkWriter(
              file, new BulkOptions(4096, new Txid(2), fillPercent, FreelistStorage.NONE));
      writer.startBucket(Bytes.ofUtf8("rows"));
      for (int row = 0; row < ROWS; row++) {
        writer.add(Bytes.ofLong(row).segment(), Bytes.of(new byte[row % 400]).segment());
        least.add(Long.BYTES, row % 400);
      }
      least.endBucket();
      Meta _ = writer.finish();
    }
    int before = checksum(db);

    assertThat(Defragmentation.applyTo(disk, db, least.bytes())).isEqualTo(isWritten);

    assertThat(Defragmentation.isTight(Files.size(db), least.bytes())).isTrue();
    assertThat(checksum(db)).isEqualTo(before);
    assertThat(disk.list(folder)).containsExactly(db);
  }

  @Test
  void onePercentAndTwelvePagesAreSpare() {
    assertThat(Defragmentation.isTight(101_000_000 + 12 * 4096, 100_000_000)).isTrue();
    assertThat(Defragmentation.isTight(101_000_001 + 12 * 4096, 100_000_000)).isFalse();
  }

  private int checksum(Path file) throws IOException {
    try (DbFile db = DbFile.open(disk, file);
        ReadTx tx = db.read()) {
      return RowChecksum.ofOtherBuckets(tx);
    }
  }
}
