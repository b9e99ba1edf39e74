package io.fireweed.restore.salvage;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.IOException;
import java.util.Optional;

/// Compares two dbs without any log. If they are of one history, the newer db has all rows of the
/// older, except those that either has compacted.
sealed interface StateComparison {
  /// More rows than this are not compared, the newest first.
  int MAX_ROWS = 1_000;

  /// The rows that both must have are equal.
  record Same() implements StateComparison {}

  /// There is no row that both must have.
  record NothingShared() implements StateComparison {}

  /// @param revision the newest one that both must hold, and that is not the same in both
  record Different(long revision) implements StateComparison {}

  static StateComparison of(Disk disk, DbEvidence.Whole one, DbEvidence.Whole other)
      throws IOException {
    try (DbFile oneFile = DbFile.open(disk, one.path());
        ReadTx mine = oneFile.readAt(one.meta());
        DbFile otherFile = DbFile.open(disk, other.path());
        ReadTx theirs = otherFile.readAt(other.meta())) {
      long last = Math.min(one.revision(), other.revision());
      long compacted = Math.max(MetaRows.of(mine).compactMain(), MetaRows.of(theirs).compactMain());
      return compare(mine, theirs, last, compacted);
    }
  }

  private static StateComparison compare(ReadTx mine, ReadTx theirs, long last, long compacted) {
    Optional<Cursor> ours = standAfter(mine, last);
    Optional<Cursor> others = standAfter(theirs, last);
    StateComparison result = new NothingShared();
    if (ours.isEmpty() || others.isEmpty()) {
      return result;
    }
    Origin where = new Origin(mine.file() + ": bucket key", 0);
    Cursor one = ours.get();
    Cursor other = others.get();
    for (int i = 0; i < MAX_ROWS && one.previous() && other.previous(); i++) {
      long revision = RevisionKey.decode(one.key(), where).revision().main();
      if (revision <= compacted) {
        break;
      }
      boolean isSame =
          Bytes.of(one.key()).equals(Bytes.of(other.key()))
              && Bytes.of(one.value()).equals(Bytes.of(other.value()));
      if (!isSame) {
        return new Different(revision);
      }
      result = new Same();
    }
    return result;
  }

  /// {@return a cursor behind the rows of a revision}
  private static Optional<Cursor> standAfter(ReadTx tx, long revision) {
    Optional<Bucket> keys = tx.findBucket(EtcdBucket.KEY.bytes());
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    Cursor cursor = keys.get().cursor();
    cursor.seek(RevisionKey.put(Revision.of(revision + 1)).encode().segment());
    return Optional.of(cursor);
  }
}
