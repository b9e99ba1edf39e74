package io.fireweed.restore.snapshot;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.AuthKey;
import io.fireweed.format.schema.AuthRows;
import io.fireweed.format.schema.BumpRecord;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import io.fireweed.host.verify.Examination;
import io.fireweed.storage.mvcc.KeyIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Writes a [Cut] of a sound db as a snapshot, front to back.
///
/// | bucket | all keys | some keys |
/// |---|---|---|
/// | `key` | the rows up to the revision; with a bump only the living | the living |
/// | `lease` | all, and those that keys need | those that keys need |
/// | `auth`, `authRoles`, `authUsers` | as they are, or as the cut has them | as in a new cluster |
/// | `alarm` | empty: they name members, and would stop the writes of the new ones | empty |
/// | the others | as they are | as they are |
///
/// If only living keys are kept, `meta` marks the start revision as compacted. etcd's tools read a
/// snapshot's revision from its last row. So if no kept key was written at the start revision, a
/// [BumpRecord] is added there.
///
/// Memory: an index of the keys outside the heap, and one number on the heap for each lease.
public final class SnapshotWriter {
  private static final String STEP = "writing the snapshot";
  private static final long ROW_OVERHEAD_BYTES = 16;

  private final ReadTx source;
  private final KeyIndex living;
  private final Cut cut;
  private final Progress progress;
  private final NeededLeases leases = new NeededLeases();
  private final List<AlarmRow> alarms = new ArrayList<>();
  private final List<Bytes> emptyPrefixes;
  private long keyCount;
  private long rowBytes;
  private long guessedLeaseCount;

  private SnapshotWriter(ReadTx source, KeyIndex living, Cut cut, Progress progress) {
    this.source = source;
    this.living = living;
    this.cut = cut;
    this.progress = progress;
    this.emptyPrefixes = new ArrayList<>(cut.keys().prefixes());
  }

  /// Writes the snapshot, forces it, and reads it back.
  ///
  /// @param target a new file, which the caller removes after a failure
  /// @throws NotFoundException if keys are selected, and there is none
  /// @throws io.fireweed.format.fault.RefusedException if it does not fit on its disk
  public static WrittenSnapshot write(Disk disk, Path db, Cut cut, Path target, Progress progress)
      throws IOException {
    try (SnapshotImage image = SnapshotImage.open(disk, db);
        ReadTx source = image.db().read();
        KeyIndex living =
            isCopy(source, cut)
                ? new KeyIndex()
                : KeyIndex.load(source, cut.revision(), cut.keys().range())) {
      SnapshotWriter writer = new SnapshotWriter(source, living, cut, progress);
      writer.survey();
      return writer.write(disk, target);
    }
  }

  /// A copy keeps every row and every lease, so it needs no index of the living keys.
  private static boolean isCopy(ReadTx source, Cut cut) {
    return !cut.isCompacted() && cut.revision() == HashKv.currentRevision(source);
  }

  private void survey() {
    for (KeptRows rows = new KeptRows(source, living, cut); rows.next(); ) {
      rowBytes += rows.sizeBytes() + ROW_OVERHEAD_BYTES;
      if (rows.isLiving()) {
        keyCount++;
        if (rows.lease() != 0) {
          leases.add(rows.lease());
        }
        if (!emptyPrefixes.isEmpty()) {
          emptyPrefixes.removeIf(rows.key()::startsWith);
        }
      }
    }
    if (keyCount == 0 && !cut.keys().isAll()) {
      throw new NotFoundException(
          "no key matches the selection at revision " + cut.revision(),
          "keys that were deleted are in an earlier point");
    }
  }

  private WrittenSnapshot write(Disk disk, Path target) throws IOException {
    // Pages are nine tenths full at best, and half empty at worst.
    Room.require(target, rowBytes * 3 / 2, "the snapshot", "free some, or use another disk");
    Bytes digest;
    try (DiskFile file = disk.create(target)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      for (Bytes name : source.bucketNames()) {
        writer.startBucket(name, source.requireBucket(name).header().sequence());
        writeBucket(name, writer);
      }
      digest = BulkWriter.appendDigest(file, writer.finish());
      file.force();
    }
    try (SnapshotImage image = SnapshotImage.open(disk, target)) {
      Examination written = Examination.of(image);
      requireEqual(written);
      return new WrittenSnapshot(written, digest, guessedLeaseCount, alarms, emptyPrefixes);
    }
  }

  private void writeBucket(Bytes name, BulkWriter writer) throws IOException {
    Bucket old = source.requireBucket(name);
    Origin where = new Origin(source.file() + ": bucket " + name, 0);
    boolean isAll = cut.keys().isAll();
    switch (EtcdBucket.find(name).orElse(null)) {
      case KEY -> writeKeys(writer);
      case LEASE ->
          guessedLeaseCount =
              leases.write(
                  old,
                  where,
                  isAll ? NeededLeases.Others.KEPT : NeededLeases.Others.DROPPED,
                  writer);
      case ALARM -> {
        for (Cursor rows = old.cursor(); rows.next(); ) {
          alarms.add(AlarmRow.decode(rows.key(), rows.value(), where));
        }
      }
      case AUTH -> {
        if (isAll) {
          writeUsers(EtcdBucket.AUTH, old, writer);
        } else {
          writer.add(AuthKey.REVISION.bytes().segment(), Bytes.ofLong(1).segment());
        }
      }
      case AUTH_ROLES, AUTH_USERS -> {
        if (isAll) {
          writeUsers(EtcdBucket.find(name).orElseThrow(), old, writer);
        }
      }
      case META -> writeMeta(old, writer);
      case CLUSTER, MEMBERS, MEMBERS_REMOVED -> copy(old, writer);
      case null -> copy(old, writer);
    }
  }

  private void writeUsers(EtcdBucket bucket, Bucket old, BulkWriter writer) throws IOException {
    Optional<AuthRows> others = cut.amendment().users();
    if (others.isPresent()) {
      add(others.get().rowsOf(bucket), writer);
    } else {
      copy(old, writer);
    }
  }

  private void writeKeys(BulkWriter writer) throws IOException {
    long lastMain = 0;
    long doneBytes = 0;
    for (KeptRows rows = new KeptRows(source, living, cut); rows.next(); ) {
      rows.copyTo(writer);
      lastMain = rows.main();
      doneBytes += rows.sizeBytes() + ROW_OVERHEAD_BYTES;
      progress.update(STEP, doneBytes, rowBytes, Progress.Unit.BYTES);
    }
    if (cut.isCompacted() && lastMain < cut.startRevision()) {
      BumpRecord record = new BumpRecord(Revision.of(cut.startRevision()));
      writer.add(record.rowKey().segment(), record.rowValue().segment());
    }
  }

  private void writeMeta(Bucket old, BulkWriter writer) throws IOException {
    SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    for (Cursor cursor = old.cursor(); cursor.next(); ) {
      rows.put(Bytes.of(cursor.key()), Bytes.of(cursor.value()));
    }
    if (cut.isCompacted()) {
      rows.put(MetaKey.SCHEDULED_COMPACT.bytes(), MetaRows.encodeCompact(cut.startRevision()));
      rows.put(MetaKey.FINISHED_COMPACT.bytes(), MetaRows.encodeCompact(cut.startRevision()));
      // The db of a cluster that was never written to lacks this row. A restore overwrites it.
      rows.putIfAbsent(MetaKey.CONSISTENT_INDEX.bytes(), MetaRows.encodeNumber(1));
    }
    add(rows, writer);
  }

  private static void add(SortedMap<Bytes, Bytes> rows, BulkWriter writer) throws IOException {
    for (Map.Entry<Bytes, Bytes> row : rows.entrySet()) {
      writer.add(row.getKey().segment(), row.getValue().segment());
    }
  }

  /// The source has been examined, so its buckets are nested no deeper than can be written.
  private static void copy(Bucket old, BulkWriter writer) throws IOException {
    for (Cursor rows = old.cursor(); rows.next(); ) {
      if (rows.isBucket()) {
        Bucket inner = rows.bucket();
        writer.startNestedBucket(Bytes.of(rows.key()), inner.header().sequence());
        copy(inner, writer);
        writer.endBucket();
      } else {
        writer.add(rows.leaf(), rows.leafIndex());
      }
    }
  }

  private void requireEqual(Examination written) {
    String hint = "that disk may be failing, or the source has changed meanwhile; try again";
    if (!written.isSound()) {
      throw new CorruptException(written.told(), hint);
    }
    Examination.Contents found = written.contents().orElseThrow();
    HashKv hash = found.hashKv();
    String expected =
        cut.isCompacted()
            ? told(keyCount, cut.startRevision(), cut.startRevision())
            : HashKv.compute(source, cut.revision()).toString();
    String actual =
        cut.isCompacted()
            ? told(found.status().userKeyCount(), hash.hashRevision(), hash.compactRevision())
            : hash.toString();
    if (!actual.equals(expected)) {
      throw new CorruptException(
          written.file() + ": expected " + expected + ", found " + actual, hint);
    }
  }

  private static String told(long keys, long revision, long compactRevision) {
    return "%d keys at revision %d, compacted at %d".formatted(keys, revision, compactRevision);
  }
}
