package io.fireweed.restore.folder;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Fnv1a64;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.hash.HashKv;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Digests of the rows of a snapshot, which show whether another one has other contents for the
/// same revisions.
///
/// A small snapshot is held whole. Of a large one, the rows with the lowest ids are held. An id
/// depends only on the revision, so two snapshots hold the same rows, up to the lower of their
/// limits.
final class RowSample {
  private static final int ROWS_MAX = 16_384;

  /// What two snapshots show of each other.
  ///
  /// @param agrees whether some row is the same in both
  /// @param conflicts whether one revision has two contents, which no single history allows
  /// @param hasEnd whether the higher one has the last row of the lower one
  record Overlap(boolean agrees, boolean conflicts, boolean hasEnd) {}

  private record Row(long revision, boolean isPut, long digest) {}

  private final TreeMap<Long, Row> rows = new TreeMap<>();
  private final long revision;
  private final long raftIndex;
  private final long finishedCompaction;
  private final long begunCompaction;

  /// Every row whose id is at most this is held.
  private long limit = Long.MAX_VALUE;

  private RowSample(ReadTx tx) {
    MetaRows meta = MetaRows.of(tx);
    this.revision = HashKv.currentRevision(tx);
    this.raftIndex = meta.consistentIndex().orElse(0);
    this.finishedCompaction = meta.finishedCompact().map(Revision::main).orElse(0L);
    this.begunCompaction =
        Math.max(finishedCompaction, meta.scheduledCompact().map(Revision::main).orElse(0L));
  }

  /// @throws io.fireweed.format.fault.CorruptException if the db is damaged
  static RowSample of(Path file) throws IOException {
    try (DbFile db = DbFile.open(new LocalDisk(), file);
        ReadTx tx = db.read()) {
      RowSample sample = new RowSample(tx);
      tx.findBucket(EtcdBucket.KEY.bytes()).ifPresent(sample::read);
      return sample;
    }
  }

  /// The row of a bump has no key, and says nothing of a cluster.
  private void read(Bucket bucket) {
    KeyValueView view = new KeyValueView();
    for (Cursor row = bucket.cursor(); row.next(); ) {
      MemorySegment key = row.key();
      if (!RevisionKey.isWellFormed(key, 0, key.byteSize())) {
        continue;
      }
      long main = RevisionKey.mainAt(key, 0);
      // These odd factors spread neighbouring revisions evenly over all ids.
      long id = main * 0x9e3779b97f4a7c15L + RevisionKey.subAt(key, 0) * 0xc2b2ae3d27d4eb4fL;
      if (id <= limit
          && view.parse(row.value(), 0, row.value().byteSize())
          && view.keyLength() > 0) {
        rows.put(
            id, new Row(main, key.byteSize() == RevisionKey.PUT_LENGTH, Fnv1a64.of(row.value())));
        if (rows.size() > ROWS_MAX) {
          limit = rows.pollLastEntry().getKey() - 1;
        }
      }
    }
  }

  /// {@return whether its cluster has surely been restored} Each revision after the first takes an
  /// entry of the log, and only a restore begins a new log.
  boolean isRestored() {
    return raftIndex > 0 && raftIndex < revision - 1;
  }

  Overlap overlapWith(RowSample other) {
    return revision <= other.revision ? overlapWithHigher(other) : other.overlapWithHigher(this);
  }

  /// A put that has survived a later compaction has survived this snapshot's too, so it conflicts
  /// even if this snapshot has no row for it.
  private Overlap overlapWithHigher(RowSample higher) {
    long common = Math.min(limit, higher.limit);
    boolean agrees = false;
    boolean conflicts = false;
    for (Map.Entry<Long, Row> entry : higher.rows.headMap(common, true).entrySet()) {
      Row row = entry.getValue();
      Row own = rows.get(entry.getKey());
      agrees |= row.equals(own);
      conflicts |=
          own == null
              ? row.isPut()
                  && row.revision() <= revision
                  && higher.finishedCompaction >= begunCompaction
              : !row.equals(own);
    }
    Optional<Map.Entry<Long, Row>> last =
        rows.headMap(common, true).entrySet().stream()
            .max(Comparator.comparingLong(entry -> entry.getValue().revision()));
    return new Overlap(
        agrees,
        conflicts,
        last.filter(entry -> entry.getValue().equals(higher.rows.get(entry.getKey()))).isPresent());
  }
}
