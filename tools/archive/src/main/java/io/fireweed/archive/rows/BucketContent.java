package io.fireweed.archive.rows;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Everything in a bucket, in memory.
///
/// No known etcd uses sequence numbers or nested buckets. They are kept so that the buckets of a
/// newer release come back exactly as they were.
public record BucketContent(
    long sequence, SortedMap<Bytes, Bytes> rows, SortedMap<Bytes, BucketContent> nested) {

  /// Ends the walk through a damaged bucket that contains itself.
  private static final int MAX_DEPTH = 64;

  /// {@return a bucket with nothing but these rows}
  static BucketContent of(SortedMap<Bytes, Bytes> rows) {
    return new BucketContent(0, rows, Collections.emptySortedMap());
  }

  static BucketContent read(Bucket bucket) {
    return read(bucket, 1);
  }

  private static BucketContent read(Bucket bucket, int depth) {
    if (depth > MAX_DEPTH) {
      throw new CorruptException("buckets are nested more than " + MAX_DEPTH + " levels deep");
    }
    SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    SortedMap<Bytes, BucketContent> nested = new TreeMap<>();
    for (Cursor row = bucket.cursor(); row.next(); ) {
      if (row.isBucket()) {
        nested.put(Bytes.of(row.key()), read(row.bucket(), depth + 1));
      } else {
        rows.put(Bytes.of(row.key()), Bytes.of(row.value()));
      }
    }
    return new BucketContent(bucket.header().sequence(), rows, nested);
  }

  boolean hasRowsOnly() {
    return sequence == 0 && nested.isEmpty();
  }

  /// Fills the bucket that `writer` has just started.
  public void writeTo(BulkWriter writer) throws IOException {
    TreeSet<Bytes> keys = new TreeSet<>(rows.keySet());
    keys.addAll(nested.keySet());
    for (Bytes key : keys) {
      BucketContent inner = nested.get(key);
      if (inner == null) {
        writer.add(key.segment(), Objects.requireNonNull(rows.get(key)).segment());
      } else {
        writer.startNestedBucket(key, inner.sequence);
        inner.writeTo(writer);
        writer.endBucket();
      }
    }
  }

  /// Fills a bucket that has no nested ones yet.
  public void writeTo(WriteBucket bucket) {
    bucket.setSequence(sequence);
    rows.forEach(bucket::put);
    nested.forEach((name, inner) -> inner.writeTo(bucket.createBucket(name)));
  }
}
