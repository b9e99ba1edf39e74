package io.fireweed.restore.cluster;

import io.fireweed.format.bbolt.CheckReport;
import io.fireweed.format.bbolt.Checker;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.BumpRecord;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.schema.hash.KeyRowsVisitor;
import io.fireweed.format.schema.hash.RowChecksum;
import io.fireweed.host.Defragmentation;
import io.fireweed.host.Progress;
import io.fireweed.host.Waiting;
import io.fireweed.host.verify.CheckedDb;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/// Turns a [CheckedDb] into the dbs of new members, and checks each where it will stay.
///
/// The source may have waited for hours on a failing disk. So the small buckets of each db are
/// compared just before the edit, and every page and the hash of all keys after it. A file that was
/// checked a moment ago and only renamed is not walked again: the edit overwrites no page of its
/// tree, so only the pages of the edit are read back.
final class MemberDbs {
  private final Disk disk;
  private final CheckedDb source;
  private final DbEdit.Edited edit;
  private final int keyRowsHash;
  private final boolean deletesRows;

  /// @param rows of the source
  /// @param leftOut the rows that the edit deletes
  MemberDbs(Disk disk, CheckedDb source, ReadTx rows, DbEdit.Edited edit, Set<Revision> leftOut) {
    this.disk = disk;
    this.source = source;
    this.edit = edit;
    this.deletesRows = !leftOut.isEmpty();
    Examination.Contents built = source.examination().contents().orElseThrow();
    int hash = built.keyRowsHash();
    if (!leftOut.isEmpty()) {
      hash =
          RowChecksum.ofKeyRowsWithout(
              rows,
              leftOut.stream()
                  .map(row -> RevisionKey.put(row).encode())
                  .collect(Collectors.toSet()));
      if (RowChecksum.ofKeyRowsWithout(rows, Set.of()) != built.keyRowsHash()) {
        throw changed(source.file(), "its keys have another hash");
      }
    }
    this.keyRowsHash =
        edit.revision() > built.status().revision()
            ? Crc32c.update(hash, new BumpRecord(Revision.of(edit.revision())).rowKey().segment())
            : hash;
  }

  /// Makes durable dbs at some new paths.
  void place(List<Path> dbs, SourceUse use, Progress progress) throws IOException {
    long bytes = source.meta().sizeBytes();
    // A caller may still read the source's pages in the moved file, so that is never defragmented.
    boolean mayMove = use == SourceUse.MOVE && Defragmentation.isTight(edit.sizeBytes(), bytes);
    try (ExecutorService others = Executors.newCachedThreadPool()) {
      List<Future<Path>> syncs = new ArrayList<>();
      for (Path db : dbs.reversed()) {
        boolean isMoved = mayMove && db.equals(dbs.getFirst()) && hasMovedTo(db);
        boolean isChecked = isMoved && !deletesRows && source.isFreshAt(db);
        if (!isMoved) {
          try (DiskFile from = disk.openRead(source.file());
              DiskFile to = disk.create(db)) {
            from.copyTo(to, 0, bytes);
          }
        }
        requireSmallBuckets(db);
        try (DiskFile file = disk.openWrite(db)) {
          edit.applyTo(file);
        }
        boolean _ = Defragmentation.applyTo(disk, db, bytes);
        syncs.add(others.submit(() -> sync(disk, db)));
        if (isChecked) {
          requireEdit(db);
        } else {
          requirePagesAndKeys(db);
        }
        progress.update(
            "checking the members", syncs.size() * bytes, dbs.size() * bytes, Progress.Unit.BYTES);
      }
      for (Future<Path> sync : syncs) {
        Path _ = Waiting.on(sync);
      }
    }
  }

  private boolean hasMovedTo(Path db) throws IOException {
    try {
      disk.rename(source.file(), db);
      return true;
    } catch (FileSystemException otherMount) {
      return false;
    }
  }

  static Path sync(Disk disk, Path db) throws IOException {
    try (DiskFile file = disk.openWrite(db)) {
      file.force();
      return db;
    }
  }

  private void requireSmallBuckets(Path db) throws IOException {
    try (DbFile file = DbFile.open(disk, db);
        ReadTx tx = file.read()) {
      if (!tx.meta().equals(source.meta())
          || RowChecksum.ofOtherBuckets(tx) != source.otherRowsHash()) {
        throw changed(db, "its users, leases or settings have another hash");
      }
    }
  }

  private void requireEdit(Path db) throws IOException {
    try (DiskFile file = disk.openRead(db)) {
      if (!edit.draft().isAppliedTo(file)) {
        throw changed(db, "the pages with its members read back differently");
      }
    }
    // The edit has changed only the small buckets and the last leaf of the keys. Both are read
    // here.
    try (DbFile file = DbFile.open(disk, db);
        ReadTx tx = file.read()) {
      int _ = RowChecksum.ofOtherBuckets(tx);
      if (HashKv.currentRevision(tx) != Math.max(1, edit.revision())) {
        throw changed(db, "it has another revision");
      }
    }
  }

  /// The rows are compared, and not judged again: the edit may have lowered the storage version,
  /// after which the buckets of a newer etcd would look like damage.
  private void requirePagesAndKeys(Path db) throws IOException {
    try (DbFile file = DbFile.open(disk, db);
        ReadTx tx = file.readDamaged(file.current())) {
      KeyRowsVisitor keys = new KeyRowsVisitor();
      CheckReport pages = Checker.check(tx, keys);
      if (!pages.isClean()) {
        throw changed(db, pages.findings().getFirst().line());
      }
      if (keys.value() != keyRowsHash) {
        throw changed(db, "its keys have another hash");
      }
    }
  }

  private static CorruptException changed(Path db, String how) {
    return new CorruptException(
        "%s has changed since it was built from the backups: %s; no member's directory was replaced"
            .formatted(db, how),
        "that disk, or the one of TMPDIR, may be failing; check both, and run the command again");
  }
}
