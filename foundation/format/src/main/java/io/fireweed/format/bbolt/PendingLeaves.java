package io.fireweed.format.bbolt;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/// The last elements of a tree that is being written, before they are cut into leaves.
///
/// A range `from`, `to` of elements includes `from` and excludes `to`.
final class PendingLeaves {
  private static final int FIRST_CAPACITY = 64;

  private byte[] content = new byte[0];
  private MemorySegment data = MemorySegment.ofArray(content);
  private int[] flags = new int[FIRST_CAPACITY];
  private int[] keySizes = new int[FIRST_CAPACITY];

  /// Where each key begins in the data. Its value follows it, and `starts[count]` is the end.
  private int[] starts = new int[FIRST_CAPACITY + 1];

  private int count;

  int count() {
    return count;
  }

  /// {@return bytes of one leaf with all elements}
  long size() {
    return size(0, count);
  }

  /// {@return bytes of a leaf with these elements}
  long size(int from, int to) {
    return PageHeader.SIZE + (long) (to - from) * TreePage.ELEMENT_SIZE + starts[to] - starts[from];
  }

  /// {@return whether an element is a bucket}
  boolean hasBuckets() {
    for (int i = 0; i < count; i++) {
      if (flags[i] == LeafPage.BUCKET) {
        return true;
      }
    }
    return false;
  }

  /// Adds a copy of an element; the caller limits how much is pending.
  void add(
      int flag,
      MemorySegment keySource,
      long keyAt,
      int keySize,
      MemorySegment valueSource,
      long valueAt,
      int valueSize) {
    int start = starts[count];
    int end = start + keySize + valueSize;
    makeRoom(end);
    flags[count] = flag;
    keySizes[count] = keySize;
    starts[++count] = end;
    MemorySegment.copy(keySource, keyAt, data, start, keySize);
    MemorySegment.copy(valueSource, valueAt, data, start + keySize, valueSize);
  }

  int keySize(int index) {
    return keySizes[index];
  }

  byte[] key(int index) {
    return Arrays.copyOfRange(content, starts[index], starts[index] + keySizes[index]);
  }

  /// Writes these elements as one leaf. {@return its page number}
  Pgid write(PageOutput output, int from, int to) throws IOException {
    Pgid pgid = output.nextPgid();
    PageStream page = output.startPage(PageFlags.LEAF, to - from, size(from, to));
    for (int i = from; i < to; i++) {
      page.putLeafEntry(flags[i], position(from, to, i), keySizes[i], valueSize(i));
    }
    page.put(data.asSlice(starts[from], starts[to] - starts[from]));
    output.endPage();
    return pgid;
  }

  void clear() {
    count = 0;
  }

  /// {@return the value of an inline bucket element: bucket header, then a leaf with all elements}
  MemorySegment toInline(long sequence) {
    MemorySegment value = MemorySegment.ofArray(new byte[(int) (BucketHeader.SIZE + size())]);
    new BucketHeader(Pgid.INLINE, sequence).write(value, 0);
    new PageHeader(Pgid.INLINE, PageFlags.LEAF, count, 0).write(value, BucketHeader.SIZE);
    long entry = BucketHeader.SIZE + PageHeader.SIZE;
    for (int i = 0; i < count; i++) {
      LeafPage.writeEntry(value, entry, flags[i], position(0, count, i), keySizes[i], valueSize(i));
      entry += TreePage.ELEMENT_SIZE;
    }
    MemorySegment.copy(data, 0, value, entry, starts[count]);
    return value;
  }

  /// {@return bytes from an element's entry to its key, in a leaf with these elements}
  private long position(int from, int to, int index) {
    return (long) (to - index) * TreePage.ELEMENT_SIZE + starts[index] - starts[from];
  }

  private int valueSize(int index) {
    return starts[index + 1] - starts[index] - keySizes[index];
  }

  private void makeRoom(int dataBytes) {
    if (count == flags.length) {
      flags = Arrays.copyOf(flags, 2 * count);
      keySizes = Arrays.copyOf(keySizes, 2 * count);
      starts = Arrays.copyOf(starts, 2 * count + 1);
    }
    if (dataBytes > content.length) {
      content = Arrays.copyOf(content, Math.max(dataBytes, 2 * content.length));
      data = MemorySegment.ofArray(content);
    }
  }
}
