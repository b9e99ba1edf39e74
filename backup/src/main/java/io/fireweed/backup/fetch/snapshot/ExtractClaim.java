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
/// The record of an extract lacks the cluster id, which that tool chooses. The first backup, or
/// a `node` command, stores the record again with the id. From then on it is an ordinary restore,
/// and no other cluster can claim it. Machines that do so together write the same file.
///
/// The extract's bump identifies the cluster, unless the tool has bumped again, as those of
/// OpenShift and HyperShift do. The db must then have exactly the extract's rows below its bump. It
/// keeps them until it compacts a revision that has changed one.
public final class ExtractClaim {
  private ExtractClaim() {}

  /// {@return whether a db comes from an unclaimed extract, whose record is now completed}
  public static boolean claim(Catalog catalog, long clusterId, ReadTx db) throws IOException {
    List<Map.Entry<ObjectName, RestoreRecord>> all =
        List.copyOf(catalog.restores().reversed().entrySet());
    List<Map.Entry<ObjectName, RestoreRecord>> fitting =
        all.stream().filter(one -> hasBumpOf(one.getValue(), db)).toList();
    if (fitting.isEmpty() && all.stream().anyMatch(one -> one.getValue().isExtract())) {
      Keys keys = catalog.repository().keys();
      fitting =
          all.stream().filter(one -> hasFurtherBump(one.getValue(), keys, db)).limit(1).toList();
    }
    if (fitting.isEmpty()
        || !fitting.getFirst().getValue().isExtract()
        || fitting.stream().anyMatch(one -> one.getValue().clusterId() == clusterId)) {
      return false;
    }
    ObjectName name = fitting.getFirst().getKey();
    Label claimed = claimedBy(fitting.getFirst().getValue(), clusterId, db).label(name.serial());
    for (Folder folder : catalog.folders()) {
      if (folder.objects().containsKey(name)) {
        ObjectName _ = catalog.repository().put(folder.path(), claimed);
      }
    }
    return true;
  }

  /// {@return the record of an extract that fits a db, completed with the db's cluster and bump}
  static RestoreRecord claimedBy(RestoreRecord extract, long clusterId, ReadTx db) {
    return extract.claimedBy(clusterId, findBump(extract.revision(), db).orElseThrow());
  }

  /// {@return whether the restored revision is followed by the recorded bump, and by no other}
  static boolean hasBumpOf(RestoreRecord restore, ReadTx db) {
    return findBump(restore.revision(), db).equals(Optional.of(restore.startRevision()));
  }

  /// {@return whether a db has the keys of an extract, and a bump beyond the extract's}
  ///
  /// A claimed extract fits whatever the bump. Otherwise a second restore of its file could claim
  /// an older extract of the same point.
  static boolean hasFurtherBump(RestoreRecord extract, Keys keys, ReadTx db) {
    return !extract.exported().isEmpty()
        && findBump(extract.revision(), db)
            .filter(bump -> bump > extract.startRevision() || !extract.isExtract())
            .isPresent()
        && digest(keys, db, extract.revision()).equals(extract.exported());
  }

  /// {@return what stands for the rows of a db up to a revision, without those of bumps}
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

  /// {@return the last of the bumps that directly follow a revision} The row of an earlier bump
  /// stays only until the member has started and compacted.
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
