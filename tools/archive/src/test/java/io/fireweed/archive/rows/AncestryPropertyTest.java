package io.fireweed.archive.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two clusters with a common past, each compacted at will, against what their whole histories say.
@Tag("backup")
class AncestryPropertyTest {
  private final Disk disk = new LocalDisk();
  @TempDir Path folder;

  /// One put or delete a revision, from revision 2 on.
  private record Write(Bytes key, Optional<KeyValue> put) {}

  @Test
  void aMemberThatWasOnlyBehindIsNeverCalledDifferent() {
    SeededRandom.check(
        TestTier.rounds(100, 300),
        random -> {
          List<Write> earlier = extended(List.of(), random);
          assertThat(compare(earlier, extended(earlier, random), random))
              .isIn(Ancestry.CONTAINED, Ancestry.UNSHOWN);
        });
  }

  @Test
  void aForkIsNeverCalledContainedAndShowsInEveryRowThatIsLeft() {
    Set<Ancestry> seen = EnumSet.noneOf(Ancestry.class);
    SeededRandom.check(
        TestTier.rounds(200, 600),
        random -> {
          List<Write> common = extended(List.of(), random);
          List<Write> earlier = extended(common, random);
          List<Write> later = extended(common, random);
          Ancestry found = compare(earlier, later, random);
          seen.add(found);
          int count = earlier.size();
          if (count > later.size()) {
            assertThat(found).isEqualTo(Ancestry.AHEAD);
            return;
          }
          Map<Bytes, KeyValue> then = living(earlier, count);
          if (found == Ancestry.CONTAINED) {
            assertThat(living(later, count)).isEqualTo(then);
          } else if (found == Ancestry.UNSHOWN) {
            assertThat(then.values())
                .containsAll(
                    living(later, later.size()).values().stream()
                        .filter(row -> row.modRevision() <= count + 1)
                        .toList());
          }
        });
    assertThat(seen).contains(Ancestry.AHEAD, Ancestry.DIFFERS, Ancestry.UNSHOWN);
  }

  /// The backups are read only from some revision on, and the cluster has compacted all of them.
  @Test
  void theEndOfTheBackupsFitsTheClusterThatWentOnAndNoCopyWithAKeyThatItChanged() {
    SeededRandom.check(
        TestTier.rounds(200, 600),
        random -> {
          List<Write> common = extended(List.of(), random);
          List<Write> saved = extended(common, random);
          boolean isCopy = random.nextBoolean();
          List<Write> later = extended(isCopy ? common : saved, random);
          while (later.size() < saved.size()) {
            later = extended(later, random);
          }
          long from = 1 + random.nextInt(common.size() + 1);
          long end = saved.size() + 1;
          try (SnapshotImage backups = db("saved", saved, 0);
              SnapshotImage cluster = db("later", later, later.size());
              ReadTx before = backups.db().read();
              ReadTx after = cluster.db().read();
              RowLedger read = new RowLedger();
              RowLedger left = new RowLedger()) {
            RowSource rows = new DbRows(before);
            for (long revision = from + 1; revision <= end; revision++) {
              rows.read(revision, read::add);
            }
            left.addAll(after);
            boolean fits =
                read.hasSurvivorsOf(left, from, end) && !read.changesSurvivorsOf(left, from, end);
            List<KeyValue> old =
                living(later, later.size()).values().stream()
                    .filter(row -> row.modRevision() <= end)
                    .toList();

            assertThat(fits).isEqualTo(living(saved, saved.size()).values().containsAll(old));
            assertThat(isCopy || read.hadKeysOf(after, from, end)).isTrue();
          }
        });
  }

  /// No row is left to compare: the key that both sides have put last is all there is.
  @Test
  void theVersionOfAKeyShowsAForkAfterACompaction() throws IOException {
    List<Write> common = puts(List.of(), "beat");
    List<Write> saved = puts(common, "paid", "beat", "beat");

    assertThat(fitsByKeys(saved, puts(saved, "beat", "beat"))).isTrue();
    assertThat(fitsByKeys(saved, puts(common, "beat", "beat", "beat", "beat", "beat"))).isFalse();
    assertThat(fitsByKeys(saved, puts(common, "job", "job", "job", "job", "beat"))).isFalse();
    assertThat(fitsByKeys(saved, puts(common, "beat", "paid", "beat", "beat", "paid"))).isFalse();
  }

  private boolean fitsByKeys(List<Write> saved, List<Write> later) throws IOException {
    try (SnapshotImage backups = db("saved", saved, 0);
        SnapshotImage cluster = db("later", later, later.size());
        ReadTx before = backups.db().read();
        ReadTx after = cluster.db().read();
        RowLedger ledger = new RowLedger()) {
      ledger.addAll(before);
      boolean fits = ledger.hadKeysOf(after, saved.size() + 1);
      assertThat(Ancestry.of(before, after, Agreement.UNKNOWN) != Ancestry.DIFFERS).isEqualTo(fits);
      return fits;
    }
  }

  private static List<Write> puts(List<Write> past, String... keys) {
    List<Write> writes = new ArrayList<>(past);
    for (String name : keys) {
      Bytes key = Bytes.ofUtf8(name);
      writes.add(
          new Write(
              key, Optional.of(next(key, living(writes, writes.size()), writes.size() + 2, key))));
    }
    return writes;
  }

  private static KeyValue next(Bytes key, Map<Bytes, KeyValue> living, long revision, Bytes value) {
    Optional<KeyValue> old = Optional.ofNullable(living.get(key));
    return new KeyValue(
        key,
        old.map(KeyValue::createRevision).orElse(revision),
        revision,
        old.map(KeyValue::version).orElse(0L) + 1,
        value,
        0);
  }

  /// The head is moved on in segments of any size, from a base that may be compacted.
  @Test
  void theLastWritesOfAHeadRefuteACopyWithAnOldRowAndNeverTheClusterThatWentOn() {
    Set<Boolean> seen = new HashSet<>();
    SeededRandom.check(
        TestTier.rounds(100, 300),
        random -> {
          int keyCount = random.nextBoolean() ? 5 : 3 * LastWrites.MAX_COUNT;
          List<Write> common = extended(List.of(), random, keyCount, keyCount);
          List<Write> saved = extended(common, random, keyCount, keyCount);
          boolean isCopy = random.nextBoolean();
          List<Write> later = extended(isCopy ? common : saved, random, keyCount, keyCount);
          while (later.size() < saved.size()) {
            later = extended(later, random, keyCount, keyCount);
          }
          LastWrites written = lastWritesOf(saved, random);
          int compacted = random.nextBoolean() ? later.size() : random.nextInt(later.size());
          try (SnapshotImage cluster = db("later", later, compacted);
              ReadTx tx = cluster.db().read();
              RowLedger left = new RowLedger()) {
            left.addAll(tx);
            boolean isRefuted = written.contradict(Keys.NONE, left, tx);
            seen.add(isRefuted);
            Collection<KeyValue> then = living(saved, saved.size()).values();
            boolean hasOtherRow =
                living(later, Math.max(compacted, saved.size())).values().stream()
                    .filter(row -> row.modRevision() <= written.revision())
                    .anyMatch(row -> row.modRevision() > written.after() && !then.contains(row));
            assertThat(written.byKey()).hasSizeLessThanOrEqualTo(LastWrites.MAX_COUNT);
            assertThat(isRefuted).isIn(isCopy, hasOtherRow);
          }
        });
    assertThat(seen).hasSize(2);
  }

  private LastWrites lastWritesOf(List<Write> saved, Random random) throws IOException {
    Head head = Head.begin("00000000000000aa", 1);
    int count = 1 + random.nextInt(saved.size());
    try (SnapshotImage base = db("base", saved.subList(0, count), random.nextInt(count + 1));
        ReadTx tx = base.db().read();
        RowLedger ledger = new RowLedger()) {
      ledger.addAll(tx);
      head = LastWrites.of(Keys.NONE, ledger, 0, count + 1).into(head);
    }
    try (SnapshotImage all = db("saved", saved, 0);
        ReadTx tx = all.db().read()) {
      RowSource rows = new DbRows(tx);
      while (count < saved.size()) {
        int from = count;
        count += 1 + random.nextInt(saved.size() - count);
        try (RowLedger piece = new RowLedger()) {
          for (long revision = from + 2; revision <= count + 1; revision++) {
            rows.read(revision, piece::add);
          }
          head = LastWrites.of(Keys.NONE, piece, from + 1, count + 1).into(head);
        }
      }
    }
    return LastWrites.find(head).orElseThrow();
  }

  private static List<Write> extended(List<Write> past, Random random) {
    return extended(past, random, 5, 8);
  }

  private static List<Write> extended(List<Write> past, Random random, int keyCount, int most) {
    Map<Bytes, KeyValue> living = living(past, past.size());
    List<Write> writes = new ArrayList<>(past);
    for (int left = 1 + random.nextInt(most); left > 0; left--) {
      Bytes key = Bytes.ofUtf8("k" + random.nextInt(keyCount));
      KeyValue put = next(key, living, writes.size() + 2, Bytes.ofLong(random.nextLong()));
      boolean isPut = !living.containsKey(key) || random.nextInt(3) > 0;
      writes.add(new Write(key, Optional.of(put).filter(_ -> isPut)));
      living.compute(key, (_, _) -> writes.getLast().put().orElse(null));
    }
    return writes;
  }

  private static Map<Bytes, KeyValue> living(List<Write> writes, int count) {
    Map<Bytes, KeyValue> living = new HashMap<>();
    writes
        .subList(0, count)
        .forEach(write -> living.compute(write.key(), (_, _) -> write.put().orElse(null)));
    return living;
  }

  private Ancestry compare(List<Write> earlier, List<Write> later, Random random)
      throws IOException {
    try (SnapshotImage one = db("earlier", earlier, random.nextInt(earlier.size() + 1));
        SnapshotImage other =
            db("later", later, random.nextBoolean() ? later.size() : random.nextInt(later.size()));
        ReadTx before = one.db().read();
        ReadTx after = other.db().read()) {
      return Ancestry.of(before, after, Agreement.UNKNOWN);
    }
  }

  /// @param compacted how many of the writes a compaction has gone over
  private SnapshotImage db(String name, List<Write> writes, int compacted) throws IOException {
    Path path = folder.resolve(name);
    disk.delete(path);
    Collection<KeyValue> kept = living(writes, compacted).values();
    try (DiskFile file = disk.create(path)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      writer.startBucket(EtcdBucket.KEY.bytes());
      for (int i = 0; i < writes.size(); i++) {
        Write write = writes.get(i);
        Revision revision = Revision.of(i + 2);
        if (i >= compacted || write.put().filter(kept::contains).isPresent()) {
          writer.add(
              (write.put().isPresent()
                      ? RevisionKey.put(revision)
                      : RevisionKey.tombstone(revision))
                  .encode()
                  .segment(),
              write.put().orElse(KeyValue.tombstone(write.key())).encode().segment());
        }
      }
      writer.startBucket(EtcdBucket.META.bytes());
      for (MetaKey key :
          compacted == 0
              ? List.<MetaKey>of()
              : List.of(MetaKey.FINISHED_COMPACT, MetaKey.SCHEDULED_COMPACT)) {
        writer.add(
            key.bytes().segment(), RevisionKey.put(Revision.of(compacted + 1)).encode().segment());
      }
      writer.finish();
    }
    return SnapshotImage.open(disk, path);
  }
}
