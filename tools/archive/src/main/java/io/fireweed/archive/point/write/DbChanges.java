package io.fireweed.archive.point.write;

import io.fireweed.archive.rows.Row;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.Optional;

/// Changes the rows of a private db in place, in transactions of a bounded size. Nothing is synced.
final class DbChanges implements AutoCloseable {
  private static final long COMMIT_BYTES = 8 << 20;

  /// Each deletion copies a leaf, and only the next transaction can use the old one again.
  private static final int COMMIT_DELETES = 256;

  private static final double KEY_FILL = 0.9;

  private final Db db;
  private Optional<WriteTx> open = Optional.empty();
  private long putBytes;
  private int deleteCount;
  private long lastRevision;

  /// @param db stays the caller's to close
  DbChanges(Db db) {
    this.db = db;
  }

  void put(Row row) throws IOException {
    if (putBytes >= COMMIT_BYTES && row.main() != lastRevision) {
      commit();
    }
    keys().put(row.key(), row.value());
    putBytes += row.sizeBytes();
    lastRevision = row.main();
  }

  void delete(Bytes rowKey) throws IOException {
    boolean _ = keys().delete(rowKey);
    if (++deleteCount == COMMIT_DELETES) {
      commit();
    }
  }

  /// Replaces all buckets but `key`, and commits.
  void finish(SmallBuckets small) throws IOException {
    WriteTx tx = transaction();
    for (Bytes name : tx.bucketNames()) {
      if (!name.equals(EtcdBucket.KEY.bytes())) {
        boolean _ = tx.deleteBucket(name);
      }
    }
    for (Bytes name : small.names()) {
      small.content(name).writeTo(tx.createBucketIfAbsent(name));
    }
    commit();
  }

  private WriteBucket keys() throws IOException {
    WriteBucket keys = transaction().requireBucket(EtcdBucket.KEY.bytes());
    keys.fillPercent(KEY_FILL);
    return keys;
  }

  private WriteTx transaction() throws IOException {
    if (open.isEmpty()) {
      open = Optional.of(db.begin());
    }
    return open.orElseThrow();
  }

  private void commit() throws IOException {
    try (WriteTx tx = transaction()) {
      open = Optional.empty();
      tx.commit();
    }
    putBytes = 0;
    deleteCount = 0;
  }

  @Override
  public void close() {
    open.ifPresent(WriteTx::close);
  }
}
