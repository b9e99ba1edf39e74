package io.fireweed.host.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteCursor;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The quick look and the thorough one agree, on what etcd wrote and on what somebody has changed.
@Tag("formats")
class ExaminationPropertyTest {
  private static final int ROUNDS = TestTier.rounds(40, 400);
  private static final List<String> DBS =
      List.of(
          "v34-single/member/snap/db",
          "v34-tombstone/db",
          "v35-tombstone/db",
          "v35-auth/db",
          "v35-bump/db",
          "v37-auth/db");

  private final Disk disk = new LocalDisk();

  @TempDir Path scratch;

  @Test
  void bothCallWhatEtcdWroteSound() throws IOException {
    for (Fixtures.Fixture fixture : Fixtures.all()) {
      if (fixture.name().endsWith("db")) {
        Path file = Fixtures.copyFile(fixture.name(), scratch.resolve("db"));
        assertThat(compare(file)).as(fixture.name()).isTrue();
        Files.delete(file);
      }
    }
  }

  @Test
  void bothAgreeOnChangedRows() {
    int[] sound = {0};
    SeededRandom.check(
        ROUNDS,
        random -> {
          Path file = Fixtures.copyFile(DBS.get(random.nextInt(DBS.size())), scratch.resolve("db"));
          change(file, random);
          sound[0] += compare(file) ? 1 : 0;
          Files.delete(file);
        });
    assertThat(sound[0]).isBetween(1, ROUNDS / 2);
  }

  /// {@return whether the file is sound} Both ways must say the same, and give the same hashes.
  private boolean compare(Path file) throws IOException {
    VerifyReport thorough = Verification.of(disk, file);
    try (SnapshotImage image = SnapshotImage.open(disk, file)) {
      Examination quick = Examination.of(image);
      assertThat(quick.isSound()).as("%s", thorough).isEqualTo(thorough.isSound());
      Examination unhashed = Examination.withoutHashKv(image);
      assertThat(unhashed.damage()).isEqualTo(quick.damage());
      if (quick.isSound()) {
        assertThat(unhashed.requireSound().status()).isEqualTo(thorough.status().get());
        assertThat(quick.contents().orElseThrow().status()).isEqualTo(thorough.status().get());
        assertThat(quick.contents().orElseThrow().hashKv()).isEqualTo(thorough.hashKv().get());
      }
      return quick.isSound();
    }
  }

  private void change(Path file, Random random) throws IOException {
    try (Db db = Db.open(disk, file, DbOptions.existing());
        WriteTx tx = db.begin()) {
      WriteBucket keys = tx.requireBucket(EtcdBucket.KEY.bytes());
      List<Bytes> rows = new ArrayList<>();
      WriteCursor cursor = keys.cursor();
      for (boolean found = cursor.first(); found; found = cursor.next()) {
        rows.add(Bytes.of(cursor.key()));
      }
      Bytes row = rows.get(random.nextInt(rows.size()));
      Origin where = new Origin("row", 0);
      KeyValue old = KeyValue.decode(keys.find(row).orElseThrow(), where);
      RevisionKey key = RevisionKey.decode(row.segment(), where);
      switch (random.nextInt(8)) {
        case 0 -> keys.delete(row);
        case 1 -> {
          long compacted = random.nextInt(16);
          WriteBucket meta = tx.requireBucket(EtcdBucket.META.bytes());
          meta.put(MetaKey.SCHEDULED_COMPACT.bytes(), MetaRows.encodeCompact(compacted));
        }
        case 2 -> {
          keys.delete(row);
          keys.put(
              (key.isTombstone()
                      ? RevisionKey.put(key.revision())
                      : RevisionKey.tombstone(key.revision()))
                  .encode(),
              old.encode());
        }
        case 3 -> {
          Revision revision = key.revision();
          Revision moved = new Revision(revision.main() + random.nextInt(2), revision.sub() + 1);
          keys.put(RevisionKey.put(moved).encode(), old.encode());
        }
        default -> keys.put(row, changed(old, random).encode());
      }
      tx.commit();
    }
  }

  private static KeyValue changed(KeyValue old, Random random) {
    long[] by = new long[4];
    by[random.nextInt(by.length)] = random.nextInt(5) - 2;
    return new KeyValue(
        random.nextInt(8) == 0 ? Bytes.ofUtf8("other") : old.key(),
        Math.max(0, old.createRevision() + by[0]),
        Math.max(0, old.modRevision() + by[1]),
        Math.max(0, old.version() + by[2]),
        old.value(),
        Math.max(0, old.lease() + by[3]));
  }
}
