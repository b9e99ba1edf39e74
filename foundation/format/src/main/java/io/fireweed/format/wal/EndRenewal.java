package io.fireweed.format.wal;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Writes the end of a log anew, just as it is, so that whatever is read of it is on the disk.
///
/// Its writer may have been killed before the end was forced, or have ended because that failed.
/// After a failure Linux takes the pages for clean: they are read as if nothing had happened, and
/// no later force brings them to the disk.
///
/// Only the last segment has such an end: each is forced before the next one gets its name.
public final class EndRenewal {
  private static final int PIECE_BYTES = 1 << 20;

  private EndRenewal() {}

  /// Renews what follows `durable`. The caller holds the [WalLocks].
  ///
  /// @param durable up to where the log is known to be on the disk, if that is known
  public static void renew(Disk disk, Path walDir, Optional<WalPosition> durable)
      throws IOException {
    Findings others = new Findings(LenientWal.MAX_FINDINGS);
    List<WalFiles.Segment> segments = WalFiles.list(disk, walDir, others).segments();
    if (segments.isEmpty()) {
      return;
    }
    WalFiles.Segment last = segments.getLast();
    long from =
        durable.filter(end -> end.seq() == last.name().seq()).map(WalPosition::offset).orElse(0L);
    try (DiskFile file = disk.openWrite(last.file())) {
      if (renew(file, from) > 0) {
        file.forceData();
      }
    }
  }

  /// {@return how many bytes were written} The zeros that a segment ends with were there before.
  private static long renew(DiskFile file, long from) throws IOException {
    long size = file.size();
    long written = 0;
    ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
    for (long at = from; at < size; at += PIECE_BYTES) {
      piece.clear().limit((int) Math.min(PIECE_BYTES, size - at));
      try {
        file.readFully(piece, at);
      } catch (IOException unreadable) {
        return written; // Whoever examines the log finds the place, and says more.
      }
      piece.flip().limit(contentBytes(piece));
      written += piece.remaining();
      if (piece.hasRemaining()) {
        file.write(piece, at);
      }
    }
    return written;
  }

  /// {@return the length without zeros at the end}
  private static int contentBytes(ByteBuffer piece) {
    int end = piece.limit();
    if (Zeros.leading(piece.array(), piece.arrayOffset(), end) == end) {
      return 0;
    }
    while (piece.get(end - 1) == 0) {
      end--;
    }
    return end;
  }
}
