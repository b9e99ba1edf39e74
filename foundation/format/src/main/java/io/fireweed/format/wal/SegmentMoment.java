package io.fireweed.format.wal;

import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LayeredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// How far a segment that is being written had come. A reader that meets zeros, and a moment later
/// records behind them, would take that for a hole.
///
/// @param writtenBytes behind these all was zero, so no damage is hidden
public record SegmentMoment(long writtenBytes, long sizeBytes) {
  private static final int BLOCK_BYTES = 64 << 10;

  /// {@return the present moment, with the whole of a record that was begun}
  public static SegmentMoment of(DiskFile file) throws IOException {
    long size = file.size();
    long used = usedBytes(file, size);
    ByteBuffer field = ByteBuffer.allocate(Frame.LENGTH_FIELD).order(ByteOrder.LITTLE_ENDIAN);
    long at = 0;
    while (at < used
        && file.read(field.clear(), at) == Frame.LENGTH_FIELD
        && field.getLong(0) != 0) {
      at = Frame.claimedEnd(field.getLong(0), at);
    }
    return new SegmentMoment(Math.clamp(at, used, size), size);
  }

  /// {@return the file as it was then}
  public DiskFile show(DiskFile file) {
    return new LayeredFile(file) {
      @Override
      public long size() {
        return sizeBytes;
      }

      @Override
      public int read(ByteBuffer target, long offset) throws IOException {
        if (offset >= sizeBytes) {
          return -1;
        }
        if (offset >= writtenBytes) {
          int zeros = (int) Math.min(Math.min(target.remaining(), BLOCK_BYTES), sizeBytes - offset);
          target.put(new byte[zeros]);
          return zeros;
        }
        int wanted = (int) Math.min(target.remaining(), writtenBytes - offset);
        int count = file.read(target.slice(target.position(), wanted), offset);
        target.position(target.position() + Math.max(0, count));
        return count;
      }
    };
  }

  /// Looks from the end: the writer has been everywhere before the first byte that is met.
  private static long usedBytes(DiskFile file, long size) throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    for (long end = size; end > 0; end -= BLOCK_BYTES) {
      long from = Math.max(0, end - BLOCK_BYTES);
      int count = (int) (end - from);
      file.readFully(ByteBuffer.wrap(block, 0, count), from);
      if (Zeros.leading(block, 0, count) < count) {
        while (block[count - 1] == 0) {
          count--;
        }
        return from + count;
      }
    }
    return 0;
  }
}
