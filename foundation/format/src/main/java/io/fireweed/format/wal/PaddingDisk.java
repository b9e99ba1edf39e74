package io.fireweed.format.wal;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LayeredFile;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// Shows the segments that etcd 2 began as etcd 3 would have written them, so that the same readers
/// judge both. All other files are as they are.
///
/// etcd 2 pads no [Frame] and keeps no room behind the last; after an upgrade, padded frames follow
/// at any offset. Checksums cover neither length nor padding, so they prove the same here. Bytes
/// that are no frame stay damage, for the reader to find.
///
/// Source: etcd 2.3.8, wal/encoder.go and wal/wal.go.
public final class PaddingDisk extends LayeredDisk {
  private static final int PIECE_BYTES = 64 << 10;

  /// Bytes of the file: whole frames, or none.
  private record Piece(long from, long to, boolean isFrames, int shownBytes) {}

  /// The pieces of each old segment, by the offset at which they are shown.
  private final Map<Path, NavigableMap<Long, Piece>> segments = new HashMap<>();

  public PaddingDisk(Disk below) {
    super(below);
  }

  /// {@return whether any segment so far was one of etcd 2}
  public synchronized boolean hasPadded() {
    return !segments.isEmpty();
  }

  @Override
  protected DiskFile layered(DiskFile file) {
    return file;
  }

  @Override
  public synchronized DiskFile openRead(Path path) throws IOException {
    if (SegmentName.find(String.valueOf(path.getFileName())).isPresent()
        && !segments.containsKey(path)) {
      try (SegmentBytes bytes = new SegmentBytes(super.openRead(path), (_, _) -> {})) {
        if (isOld(bytes)) {
          segments.put(path, pieces(bytes));
        }
      }
    }
    NavigableMap<Long, Piece> pieces = segments.get(path);
    return pieces == null ? super.openRead(path) : new Padded(super.openRead(path), pieces);
  }

  /// The first frame that needs padding tells.
  private static boolean isOld(SegmentBytes bytes) {
    long at = 0;
    while (at < Math.min(bytes.size(), PIECE_BYTES)) {
      long end = frameEnd(bytes, at);
      if (end > at && Frame.padding(bytes.longAt(at)) != 0) {
        return bytes.longAt(at) > 0;
      }
      at = Math.max(end, at + 1);
    }
    return false;
  }

  /// {@return the end of the frame at `at`, with or without padding; `at` if there is none}
  private static long frameEnd(SegmentBytes bytes, long at) {
    long field = at + Frame.LENGTH_FIELD < bytes.size() ? bytes.longAt(at) : 0;
    long length = field & Frame.LENGTH_MASK;
    long end = Frame.claimedEnd(field, at);
    boolean isFrame =
        length > 0
            && length <= WalWriter.SEGMENT_BYTES
            && (field == length || field == Frame.lengthField(length))
            && end <= bytes.size()
            && Frame.body(bytes, at).filter(frame -> frame.length() == length).isPresent();
    return isFrame ? end : at;
  }

  private static NavigableMap<Long, Piece> pieces(SegmentBytes bytes) {
    NavigableMap<Long, Piece> pieces = new TreeMap<>();
    long shownAt = 0;
    long at = 0;
    while (at < bytes.size()) {
      Piece piece = frameEnd(bytes, at) > at ? frames(bytes, at) : others(bytes, at);
      pieces.put(shownAt, piece);
      shownAt += piece.shownBytes();
      at = piece.to();
    }
    return pieces;
  }

  private static Piece frames(SegmentBytes bytes, long from) {
    long at = from;
    long shown = 0;
    for (long end = frameEnd(bytes, at);
        end > at && shown < PIECE_BYTES;
        end = frameEnd(bytes, at)) {
      shown += end - at + Frame.padding(end - at);
      at = end;
    }
    // A segment that is full was followed by another, which must be missed if it is gone.
    boolean hasRoom = at == bytes.size() && at < WalWriter.SEGMENT_BYTES;
    return new Piece(from, at, true, (int) shown + (hasRoom ? Frame.LENGTH_FIELD : 0));
  }

  private static Piece others(SegmentBytes bytes, long from) {
    long at = from;
    while (at < Math.min(bytes.size(), from + PIECE_BYTES) && frameEnd(bytes, at) == at) {
      at++;
    }
    int padding = at == bytes.size() ? 0 : Frame.padding(at - from);
    return new Piece(from, at, false, (int) (at - from) + padding);
  }

  private static final class Padded extends LayeredFile {
    private final DiskFile file;
    private final NavigableMap<Long, Piece> pieces;

    Padded(DiskFile file, NavigableMap<Long, Piece> pieces) {
      super(file);
      this.file = file;
      this.pieces = pieces;
    }

    /// etcd 2 holds its segments with `flock`.
    @Override
    public boolean isRangeLocked() throws IOException {
      try {
        file.lock(LockMode.SHARED);
        return file.isRangeLocked();
      } catch (RefusedException held) {
        return true;
      }
    }

    @Override
    public long size() {
      return pieces.lastKey() + pieces.lastEntry().getValue().shownBytes();
    }

    @Override
    public int read(ByteBuffer target, long offset) throws IOException {
      if (offset >= size()) {
        return -1;
      }
      Map.Entry<Long, Piece> piece = Objects.requireNonNull(pieces.floorEntry(offset));
      byte[] shown = show(piece.getValue());
      int skipped = (int) (offset - piece.getKey());
      int count = Math.min(target.remaining(), shown.length - skipped);
      target.put(shown, skipped, count);
      return count;
    }

    private byte[] show(Piece piece) throws IOException {
      byte[] stored = new byte[(int) (piece.to() - piece.from())];
      ByteBuffer in = ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN);
      file.readFully(in, piece.from());
      if (!piece.isFrames()) {
        // These segments have no room: zeros took the place of records, and must not look like it.
        int last = Math.min(stored.length, Frame.LENGTH_FIELD);
        if (Zeros.leading(stored, stored.length - last, last) == last) {
          Arrays.fill(stored, (byte) -1);
        }
        return Arrays.copyOf(stored, piece.shownBytes());
      }
      byte[] shown = new byte[piece.shownBytes()];
      ByteBuffer out = ByteBuffer.wrap(shown).order(ByteOrder.LITTLE_ENDIAN);
      for (int at = 0; at < stored.length; at = (int) Frame.claimedEnd(in.getLong(at), at)) {
        int length = in.getInt(at);
        out.putLong(Frame.lengthField(length)).put(stored, at + Frame.LENGTH_FIELD, length);
        out.position(out.position() + Frame.padding(length));
      }
      return shown;
    }
  }
}
