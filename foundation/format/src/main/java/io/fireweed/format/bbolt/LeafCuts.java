package io.fireweed.format.bbolt;

/// Cuts a run of elements into the leaves that need the least room.
///
/// bbolt fills a leaf up to the fill mark, but gives it at least two elements, however far they
/// overflow. Which elements it pairs depends on where its transactions ended, and a wrong pairing
/// can cost half of the file. So this class tries every leaf that bbolt might make, and single
/// elements too, and takes the cheapest sequence. It makes no longer leaves, because the first
/// change would split them and make the file grow.
///
/// `cost(from) = min over to of (pages(from, to) + branch entries + cost(to))`
final class LeafCuts {
  /// Each level of branches has at most half the entries of the level below it.
  private static final int BRANCH_ENTRIES_PER_LEAF = 2;

  private final PendingLeaves elements;
  private final int pageSize;
  private final long[] costBytes;
  private final int[] ends;

  LeafCuts(PendingLeaves elements, int pageSize, long fillBytes) {
    int count = elements.count();
    this.elements = elements;
    this.pageSize = pageSize;
    this.costBytes = new long[count + 1];
    this.ends = new int[count];
    int filled = count;
    for (int from = count - 1; from >= 0; from--) {
      while (filled > from + 1 && elements.size(from, filled) > fillBytes) {
        filled--;
      }
      costBytes[from] = Long.MAX_VALUE;
      consider(from, elements.size(from, count) <= pageSize ? count : filled);
      if (filled <= from + 2) {
        consider(from, Math.min(from + 2, count));
        consider(from, from + 1);
      }
    }
  }

  /// {@return the end of the leaf that begins with element `from`}
  int endOf(int from) {
    return ends[from];
  }

  private void consider(int from, int to) {
    long leafBytes = Math.ceilDiv(elements.size(from, to), pageSize) * pageSize;
    long entryBytes = (long) TreePage.ELEMENT_SIZE + elements.keySize(from);
    long bytes = leafBytes + BRANCH_ENTRIES_PER_LEAF * entryBytes + costBytes[to];
    if (bytes < costBytes[from]) {
      costBytes[from] = bytes;
      ends[from] = to;
    }
  }
}
