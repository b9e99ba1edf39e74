package io.fireweed.format.schema.hash;

import io.fireweed.format.bbolt.BucketHeader;
import io.fireweed.format.bbolt.DbVisitor;
import io.fireweed.format.bbolt.LeafPage;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.wire.Bytes;

/// Computes [StatusVisitor#keyRowsHash] during a walk over a db, without parsing the rows.
public final class KeyRowsVisitor implements DbVisitor {
  private final RowHasher hasher = new RowHasher();
  private boolean isInKeys;

  @Override
  public void enterBucket(int depth, Bytes name, BucketHeader header) {
    if (depth == 1) {
      isInKeys = name.equals(EtcdBucket.KEY.bytes());
    }
    if (isInKeys) {
      hasher.feed(name);
    }
  }

  @Override
  public void leaf(int depth, LeafPage page) {
    if (isInKeys && depth > 0) {
      hasher.feed(page);
    }
  }

  /// {@return the hash, after the walk}
  public int value() {
    return hasher.value();
  }
}
