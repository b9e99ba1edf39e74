package io.fireweed.archive.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.Witness;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.schema.hash.RowChecksum;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class RowLedgerPropertyTest {
  private static final Bytes LINK = Bytes.of(new byte[32]);

  private final Disk disk = new LocalDisk();
  @TempDir Path folder;

  @Test
  void hashIsThatOfADbWithTheRowsWhateverWasForgottenBefore() {
    SeededRandom.check(
        150,
        random -> {
          List<Row> rows = history(random);
          long last = rows.getLast().main();
          try (SnapshotImage image = db(rows);
              ReadTx tx = image.db().read();
              RowLedger ledger = ledger(rows)) {
            for (long compacted = 0; compacted <= last; compacted += 1 + random.nextInt(4)) {
              long revision = random.nextLong(Math.max(1, compacted), last + 1);
              int hash = HashKv.computeAs(tx, revision, compacted == 0 ? -1 : compacted).hash();
              Agreement agreement = ledger.compareHash(new Witness(1, revision, compacted, hash));
              if (compacted <= 1 || !living(rows, revision).isEmpty()) {
                assertThat(agreement).isEqualTo(Agreement.SAME);
                assertThat(ledger.compareHash(new Witness(1, revision, compacted, ~hash)))
                    .isEqualTo(Agreement.DIFFERENT);
              } else {
                assertThat(agreement).isNotEqualTo(Agreement.DIFFERENT);
              }
              ledger.compact(random.nextLong(compacted + 1));
            }
          }
        });
  }

  @Test
  void checksumIsThatOfADbWithTheSameRowsUpToARevision() {
    SeededRandom.check(
        100,
        random -> {
          List<Row> rows = history(random);
          long revision = rows.get(random.nextInt(rows.size())).main();
          try (SnapshotImage image = db(rows);
              ReadTx tx = image.db().read();
              RowLedger ledger = ledger(rows)) {
            assertThat(RowChecksum.of(tx, revision))
                .isEqualTo(ledger.checksum(revision))
                .isNotEqualTo(ledger.checksum(revision - 1));
          }
        });
  }

  @Test
  void changedRowIsNoticedExactlyIfItSurvivesTheCompaction() {
    SeededRandom.check(
        300,
        random -> {
          List<Row> rows = history(random);
          int place = random.nextInt(rows.size());
          Row old = rows.get(place);
          long saved = random.nextLong(old.main(), rows.getLast().main() + 1);
          long compacted = random.nextLong(saved, rows.getLast().main() + 1);
          List<Row> changed = new ArrayList<>(rows);
          changed.set(
              place, old.isTombstone() ? old : put(old.main(), old.sub(), old.userKey(), "other"));
          try (RowLedger own = ledger(rows.stream().filter(row -> row.main() <= saved).toList());
              RowLedger later = ledger(changed)) {
            own.compact(random.nextLong(saved + 1));
            later.compact(compacted);
            assertThat(own.hasSurvivorsOf(later, saved))
                .isEqualTo(!living(rows, compacted).containsValue(old));
          }
        });
  }

  @Test
  void fileComesBackUnlessItIsCutOrFlipped() {
    SeededRandom.check(
        100,
        random -> {
          Path path = folder.resolve("ledger");
          try (RowLedger ledger = ledger(history(random));
              RowLedger read = new RowLedger();
              DiskFile file = disk.create(path)) {
            ledger.compact(3);
            ledger.save(file, LINK);
            assertThat(read.load(file)).contains(LINK);
            assertThat(read.hash(99, 3)).isPresent().isEqualTo(ledger.hash(99, 3));
            assertThat(read.hash(99, 2)).isEmpty();
            byte[] bytes = Files.readAllBytes(path);
            int at = random.nextInt(bytes.length);
            bytes[at] ^= 1;
            Files.write(path, random.nextBoolean() ? bytes : Arrays.copyOf(bytes, at));
            assertThat(read.load(file)).isEmpty();
          }
          disk.delete(path);
        });
  }

  @Test
  void longLedgerLoadedInPartsHashesAsItsDb() throws IOException {
    List<Row> rows =
        LongStream.range(2, 50_002)
            .mapToObj(main -> put(main, 0, Bytes.ofUtf8("k" + main % 17_000), "v"))
            .toList();
    try (SnapshotImage image = db(rows);
        ReadTx tx = image.db().read();
        RowLedger read = new RowLedger()) {
      for (List<Row> part : List.of(rows.subList(0, 20_000), rows.subList(20_000, 50_000))) {
        try (RowLedger ledger = ledger(part);
            DiskFile file = disk.create(folder.resolve("ledger" + part.size()))) {
          ledger.save(file, LINK);
          assertThat(read.load(file)).contains(LINK);
        }
      }
      read.compact(30_000);

      assertThat(read.hash(45_000, 30_000)).hasValue(HashKv.computeAs(tx, 45_000, 30_000).hash());
    }
  }

  private static List<Row> history(Random random) {
    List<Row> rows = new ArrayList<>();
    Set<Bytes> living = new HashSet<>();
    int keyCount = 1 + random.nextInt(12);
    for (long main = 2, end = 4 + random.nextInt(40); main < end; main++) {
      for (int sub = 0, subs = 1 + random.nextInt(3); sub < subs; sub++) {
        Bytes key = Bytes.ofUtf8("k" + random.nextInt(keyCount));
        if (random.nextBoolean() && living.remove(key)) {
          rows.add(
              Row.of(
                  RevisionKey.tombstone(new Revision(main, sub)),
                  KeyValue.tombstone(key).encode().toArray()));
        } else {
          living.add(key);
          rows.add(put(main, sub, key, "v".repeat(random.nextInt(300))));
        }
      }
    }
    return rows;
  }

  private static Row put(long main, long sub, Bytes key, String value) {
    return Row.of(
        RevisionKey.put(new Revision(main, sub)),
        new KeyValue(key, main, main, 1, Bytes.ofUtf8(value), 0).encode().toArray());
  }

  private static Map<Bytes, Row> living(List<Row> rows, long revision) {
    Map<Bytes, Row> living = new HashMap<>();
    rows.stream()
        .filter(row -> row.main() <= revision)
        .forEach(row -> living.put(row.userKey(), row));
    living.values().removeIf(Row::isTombstone);
    return living;
  }

  private static RowLedger ledger(List<Row> rows) {
    RowLedger ledger = new RowLedger();
    rows.forEach(ledger::add);
    return ledger;
  }

  private SnapshotImage db(List<Row> rows) throws IOException {
    Path path = folder.resolve("db");
    disk.delete(path);
    try (DiskFile file = disk.create(path)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      writer.startBucket(EtcdBucket.KEY.bytes());
      for (Row row : rows) {
        writer.add(row.key(), row.value());
      }
      writer.finish();
    }
    return SnapshotImage.open(disk, path);
  }
}
