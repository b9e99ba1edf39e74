package io.fireweed.format.schema.hash;

import io.fireweed.format.bbolt.LeafPage;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.RevisionKey;

/// The CRC-32C of the rows of `key` as they lie in a db, whether they live or not. Two dbs with the
/// same rows have the same keys, and this shows it without a table of those.
public final class RowChecksum {
  private RowChecksum() {}

  /// {@return that of the rows up to a revision, in a sound db}
  public static int of(ReadTx tx, long revision) {
    RowHasher hasher = new RowHasher();
    tx.requireBucket(EtcdBucket.KEY.bytes()).forEachLeaf(page -> feed(hasher, page, revision));
    return hasher.value();
  }

  private static void feed(RowHasher hasher, LeafPage page, long revision) {
    if (page.count() > 0 && mainOf(page, page.count() - 1) <= revision) {
      hasher.feed(page);
      return;
    }
    for (int i = 0; i < page.count() && mainOf(page, i) <= revision; i++) {
      hasher.feed(page.key(i));
      hasher.feed(page.value(i));
    }
  }

  private static long mainOf(LeafPage page, int index) {
    return RevisionKey.mainAt(page.bytes(), page.keyOffset(index));
  }
}
