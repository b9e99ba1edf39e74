package io.fireweed.format.bbolt;

/// Predicts the size that etcd's defragmentation gives a db, from the sizes of its rows alone.
///
/// etcd copies the rows in order, and commits after about 10,000 of them. At each commit, bbolt
/// splits the last leaf from the left: a leaf gets two rows, and more while it stays below the fill
/// mark. This class repeats those splits, and estimates the few branches above the leaves.
///
/// Source: etcd 3.4.23 to 3.7.1, defragmentation; bbolt node.go (split).
public final class DefragmentedSize {
  private static final int PAGE_BYTES = BulkOptions.ETCD.pageSize();
  private static final int FILL_BYTES = PAGE_BYTES * BulkOptions.ETCD.fillPercent() / 100;
  private static final int COMMIT_ROWS = 10_001;
  private static final int MIN_LEAF_ROWS = 2;

  /// The two metas and the root bucket.
  private static final int FIXED_PAGES = 3;

  /// The bytes of each row in the last leaf, with its entry in the element table.
  private final long[] rows = new long[COMMIT_ROWS + PAGE_BYTES / TreePage.ELEMENT_SIZE];

  private int rowCount;
  private long lastLeafBytes = PageHeader.SIZE;
  private long addedCount;
  private int lastKeyBytes;
  private long branchBytes;
  private long pageCount = FIXED_PAGES;

  /// Adds the next row of the bucket in progress.
  public void add(int keyBytes, int valueBytes) {
    if (++addedCount % COMMIT_ROWS == 0) {
      split();
    }
    long bytes = (long) TreePage.ELEMENT_SIZE + keyBytes + valueBytes;
    rows[rowCount++] = bytes;
    lastLeafBytes += bytes;
    lastKeyBytes = keyBytes;
  }

  public void endBucket() {
    split();
    if (branchBytes > 0 || lastLeafBytes > BucketHeader.maxInlineBytes(PAGE_BYTES)) {
      pageCount += Math.ceilDiv(lastLeafBytes, PAGE_BYTES) + Math.ceilDiv(branchBytes, FILL_BYTES);
    }
    rowCount = 0;
    lastLeafBytes = PageHeader.SIZE;
    branchBytes = 0;
  }

  /// {@return the size of a db with the buckets that have ended}
  public long bytes() {
    return pageCount * PAGE_BYTES;
  }

  private void split() {
    int next = 0;
    while (rowCount - next > 2 * MIN_LEAF_ROWS && lastLeafBytes >= PAGE_BYTES) {
      int first = next;
      long leafBytes = PageHeader.SIZE;
      while (next < rowCount - MIN_LEAF_ROWS - 1
          && (next - first < MIN_LEAF_ROWS || leafBytes + rows[next] <= FILL_BYTES)) {
        leafBytes += rows[next++];
      }
      pageCount += Math.ceilDiv(leafBytes, PAGE_BYTES);
      branchBytes += TreePage.ELEMENT_SIZE + lastKeyBytes;
      lastLeafBytes -= leafBytes - PageHeader.SIZE;
    }
    rowCount -= next;
    System.arraycopy(rows, next, rows, 0, rowCount);
  }
}
