package io.fireweed.backup.fetch.snapshot;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Recognizes a cluster that another tool has restored from a file of `fireweed extract --bump`.
///
/// The record of an extract lacks the cluster id, which the other tool chooses. The first backup,
/// or a `node` command, claims the record by storing it again with the id. From then on the record
/// describes an ordinary restore, and no other cluster can claim it. Machines that claim it at the
/// same time write the same file.
///
/// The extract's revision bump identifies the cluster, unless the tool has bumped again, as the
/// tools of OpenShift and HyperShift do. The db must then have exactly the extract's rows below its
/// bump. The db keeps these rows until it compacts a revision that has changed one of their keys.
public final class ExtractClaim {
  private ExtractClaim() {}

  /// If a db was restored from an extracted snapshot whose record has no cluster id yet, stores the
  /// record with the given id. Returns whether it did.
  public static boolean claim(Catalog catalog, long clusterId, ReadTx db) throws IOException {
    Optional<Map.Entry<ObjectName, RestoreRecord>> extract = findUnclaimed(catalog, clusterId, db);
    if (extract.isEmpty()) {
      return false;
    }
    ObjectName name = extract.get().getKey();
    Label claimed = claimedBy(extract.get().getValue(), clusterId, db).label(name.serial());
    for (Folder folder : catalog.folders()) {
      if (folder.objects().containsKey(name)) {
        ObjectName _ = catalog.repository().put(folder.path(), claimed);
      }
    }
    return true;
  }

  /// {@return whether [#claim] would store a record}
  public static boolean isDue(Catalog catalog, long clusterId, ReadTx db) throws IOException {
    return findUnclaimed(catalog, clusterId, db).isPresent();
  }

  private static Optional<Map.Entry<ObjectName, RestoreRecord>> findUnclaimed(
      Catalog catalog, long clusterId, ReadTx db) throws IOException {
    List<Map.Entry<ObjectName, RestoreRecord>> all =
        List.copyOf(catalog.restores().reversed().entrySet());
    List<Map.Entry<ObjectName, RestoreRecord>> fitting =
        all.stream().filter(one -> hasBumpOf(one.getValue(), db)).toList();
    if (fitting.isEmpty() && all.stream().anyMatch(one -> one.getValue().isExtract())) {
      Keys keys = catalog.repository().keys();
      fitting =
          all.stream().filter(one -> hasFurtherBump(one.getValue(), keys, db)).limit(1).toList();
    }
    return fitting.stream().anyMatch(one -> one.getValue().clusterId() == clusterId)
        ? Optional.empty()
        : fitting.stream().findFirst().filter(one -> one.getValue().isExtract());
  }

  /// {@return the record of an extracted snapshot, completed with the cluster id and revision bump
  /// of the db that was restored from it}
  static RestoreRecord claimedBy(RestoreRecord extract, long clusterId, ReadTx db) {
    return extract.claimedBy(clusterId, findBump(extract.revision(), db).orElseThrow());
  }

  /// {@return whether a db has exactly the revision bump that a restore recorded, directly after
  /// the restored revision}
  static boolean hasBumpOf(RestoreRecord restore, ReadTx db) {
    return findBump(restore.revision(), db).equals(Optional.of(restore.startRevision()));
  }

  /// {@return whether a db has the rows of an extracted snapshot, followed by a larger revision
  /// bump than the extract had}
  ///
  /// An extract whose record already has a cluster id matches with any bump. Otherwise a second
  /// restore of its file could be mistaken for a restore of an older extract of the same point.
  static boolean hasFurtherBump(RestoreRecord extract, Keys keys, ReadTx db) {
    return !extract.exported().isEmpty()
        && findBump(extract.revision(), db)
            .filter(bump -> bump > extract.startRevision() || !extract.isExtract())
            .isPresent()
        && digest(keys, db, extract.revision()).equals(extract.exported());
  }

  /// {@return a digest of a db's rows up to a revision, without the empty rows that mark revision
  /// bumps}
  public static Bytes digest(Keys keys, ReadTx db, long revision) {
    CRC32C checksum = new CRC32C();
    Cursor rows = db.requireBucket(EtcdBucket.KEY.bytes()).cursor();
    while (rows.next() && RevisionKey.mainAt(rows.key(), 0) <= revision) {
      if (rows.value().byteSize() > 0) {
        checksum.update(rows.key().toArray(ValueLayout.JAVA_BYTE));
        checksum.update(rows.value().toArray(ValueLayout.JAVA_BYTE));
      }
    }
    return keys.digest("exported", Bytes.ofLong(checksum.getValue())).slice(0, Long.BYTES);
  }

  /// {@return the target of the last revision bump that directly follows a revision} Of several
  /// bumps in a row only the last is reliable, because a member removes the empty rows that mark
  /// the earlier bumps when it starts and compacts.
  private static Optional<Long> findBump(long revision, ReadTx db) {
    Optional<Long> bump = Optional.empty();
    Cursor rows = db.requireBucket(EtcdBucket.KEY.bytes()).cursor();
    boolean hasRow = rows.seek(RevisionKey.put(Revision.of(revision + 1)).encode().segment());
    while (hasRow && rows.value().byteSize() == 0) {
      bump = Optional.of(RevisionKey.mainAt(rows.key(), 0));
      hasRow = rows.next();
    }
    return bump;
  }
}
