package io.fireweed.format.schema.hash;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/// Follows the rows of the `key` bucket up to a revision and knows, per user key, which is newest.
///
/// Answers two questions: how many keys are alive, and whether a row has been superseded by a later
/// row of its key. The second is kept as one bit per 16 bytes of the image, for rows up to the
/// compacted revision only: two rows never start within 16 bytes of each other, since a row key
/// alone has 17.
///
/// Keys are spread by their hash over [RowPartition]s: one table for millions of them would outgrow
/// the processor's caches, and every row would wait for memory.
final class LatestRows implements RowPartition.Successions, AutoCloseable {
  private static final int GRAIN_BITS = 4;

  private static final long IMAGE_BYTES_PER_PARTITION = 4 << 20;

  /// The ends of all of them are written in turns, and must stay in the cache too.
  private static final int MAX_PARTITIONS = 512;

  private final MemorySegment image;
  private final long compactMain;
  private final HistoryWatch watch;
  private final RowPartition[] partitions;
  private final Arena arena = Arena.ofConfined();
  private final MemorySegment superseded;
  private boolean isSettled;
  private long liveCount;
  private boolean hasBumpRecord;

  /// @param compactMain rows up to this main revision can be asked for, -1 for none
  /// @param watch sees every row with the one before it of the same key
  LatestRows(MemorySegment image, long compactMain, HistoryWatch watch) {
    this.image = image;
    this.compactMain = compactMain;
    this.watch = watch;
    int count = Math.clamp(image.byteSize() / IMAGE_BYTES_PER_PARTITION, 2, MAX_PARTITIONS);
    this.partitions = new RowPartition[count];
    RowPartition.Positions positions = new RowPartition.Positions();
    Arrays.setAll(partitions, _ -> new RowPartition(image, positions, this));
    long bits = compactMain < 0 ? 0 : (image.byteSize() >>> GRAIN_BITS) + 1;
    this.superseded = arena.allocate((bits >>> 6) * Long.BYTES + Long.BYTES, Long.BYTES);
  }

  /// Takes the rows of one page whose main revision is at most `lastMain`.
  void take(KeyRows rows, long lastMain) {
    int count = rows.count();
    while (count > 0 && rows.main(count - 1) > lastMain) {
      count--;
    }
    for (int i = 0; i < count; i++) {
      long hash = KeyHash.of(image, rows.keyOffset(i), rows.keyLength(i));
      long row = rows.note(i) | (rows.main(i) <= compactMain ? RowNote.COMPACTED : 0);
      // By the high bits: the low ones choose a place inside the partition.
      int partition = (int) Math.unsignedMultiplyHigh(hash, partitions.length);
      partitions[partition].add(hash, row, rows.link(i));
    }
    isSettled = false;
  }

  @Override
  public void first(long row) {
    watch.first(row);
    count(row);
  }

  @Override
  public void next(long previous, long previousLink, long row, long link) {
    watch.next(previous, previousLink, row, link);
    if (!RowNote.isTombstone(previous)) {
      liveCount--;
    }
    if (RowNote.isCompacted(previous)) {
      mark(RowNote.offset(previous));
    }
    count(row);
  }

  private void count(long row) {
    if (RowNote.hasEmptyKey(row)) {
      hasBumpRecord = !RowNote.isTombstone(row);
    }
    if (!RowNote.isTombstone(row)) {
      liveCount++;
    }
  }

  /// Brings the answers up to date with the rows that were taken.
  private void settle() {
    if (!isSettled) {
      for (RowPartition partition : partitions) {
        partition.fold();
      }
      isSettled = true;
    }
  }

  /// {@return whether one of the living keys is the empty one: no user can put it, a bump does}
  boolean hasBumpRecord() {
    settle();
    return hasBumpRecord;
  }

  /// {@return the number of keys whose newest row is a put}
  long liveCount() {
    settle();
    return liveCount;
  }

  /// {@return whether a row up to the compacted revision has a later one of the same key}
  boolean isSuperseded(long rowOffset) {
    settle();
    long bit = rowOffset >>> GRAIN_BITS;
    return (superseded.get(ValueLayout.JAVA_LONG, (bit >>> 6) * Long.BYTES) >>> bit & 1) != 0;
  }

  private void mark(long rowOffset) {
    long bit = rowOffset >>> GRAIN_BITS;
    long at = (bit >>> 6) * Long.BYTES;
    superseded.set(
        ValueLayout.JAVA_LONG, at, superseded.get(ValueLayout.JAVA_LONG, at) | 1L << bit);
  }

  @Override
  public void close() {
    for (RowPartition partition : partitions) {
      partition.close();
    }
    arena.close();
  }
}
