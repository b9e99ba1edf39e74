package io.fireweed.host.verify;

import io.fireweed.format.bbolt.BucketHeader;
import io.fireweed.format.bbolt.DbVisitor;
import io.fireweed.format.bbolt.LeafPage;
import io.fireweed.format.wire.Bytes;

/// Shows the same walk to two visitors.
record BothVisitors(DbVisitor one, DbVisitor other) implements DbVisitor {
  @Override
  public void leaf(int depth, LeafPage page) {
    one.leaf(depth, page);
    other.leaf(depth, page);
  }

  @Override
  public void enterBucket(int depth, Bytes name, BucketHeader header) {
    one.enterBucket(depth, name, header);
    other.enterBucket(depth, name, header);
  }

  @Override
  public void leaveBucket(int depth) {
    one.leaveBucket(depth);
    other.leaveBucket(depth);
  }
}
