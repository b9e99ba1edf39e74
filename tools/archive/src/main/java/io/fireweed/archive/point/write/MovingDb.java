package io.fireweed.archive.point.write;

import io.fireweed.archive.object.Position;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.CatchUpReader;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.rows.RowStream;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Advances the db of a compacted point to a later point, in place. Every bucket then has the rows
/// that [PointDb] would write; only the layout of the pages differs.
///
/// Nothing is synced, so a user of the file must first compare it with its [Checkpoint]. After a
/// failure, the file is useless.
public final class MovingDb implements AutoCloseable {

  private final Db db;
  private final RowLedger ledger;
  private Position end;

  /// @param ledger has the db's rows, and is updated with the db; the caller closes it
  public MovingDb(Disk disk, Path file, RowLedger ledger, Position end) throws IOException {

    this.db = Db.open(disk, file, DbOptions.copy());
    this.ledger = ledger;
    this.end = end;
  }

  public Position end() {
    return end;
  }

  public long sizeBytes() {
    return db.meta().sizeBytes();
  }

  /// Applies an increment to the db, and returns the small buckets that it wrote.
  public SmallBuckets move(CatchUpReader.Increment increment) throws IOException {
    long from = end.revision();
    end = increment.end();
    try (DbChanges changes = new DbChanges(db)) {
      put(increment.rows(), from, changes);
      List<Revision> replaced = new ArrayList<>();
      ledger.forEachReplaced(from, end.revision(), replaced::add);
      for (Revision revision : replaced) {
        changes.delete(RevisionKey.put(revision).encode());
      }
      SmallBuckets small =
          new SmallBuckets(
              increment.metadata(), ledger, end.revision(), PointRequest.Shape.COMPACTED);
      changes.finish(small);
      return small;
    }
  }

  private void put(Path file, long from, DbChanges changes) throws IOException {
    try (RowStream rows =
        new RowStream(Files.newInputStream(file), Files.size(file), file.toString())) {
      for (long revision = from + 1; revision <= end.revision(); revision++) {
        rows.read(
            revision,
            row -> {
              ledger.add(row);
              if (!row.isTombstone()) {
                changes.put(row);
              }
            });
      }
    }
  }

  /// {@return the HashKV that the db must have}
  public int hash() {
    return hashOf(ledger, end.revision());
  }

  static int hashOf(RowLedger ledger, long revision) {
    return ledger.hash(revision, SmallBuckets.compactedAt(revision)).orElse(0);
  }

  /// {@return a digest of the buckets that come from the base, without the keys}
  public Bytes restDigest() throws IOException {
    try (ReadTx tx = db.read()) {
      return BaseRest.digest(BaseRest.bucketsOf(tx));
    }
  }

  @Override
  public void close() throws IOException {
    db.close();
  }
}
