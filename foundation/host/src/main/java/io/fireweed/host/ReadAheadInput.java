package io.fireweed.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// A stream whose source another thread reads, while the caller works on the bytes before.
///
/// The source is not read after its end or a failure. [#close] waits for a read that has begun, so
/// the source must not hang.
public final class ReadAheadInput extends BulkInput {
  private static final int PIECE_BYTES = 1 << 18;
  private static final int PIECE_COUNT = 4;

  private final InputStream source;
  private final ExecutorService reader = Executors.newSingleThreadExecutor();
  private final Deque<Future<ByteBuffer>> pieces = new ArrayDeque<>();

  /// Only the other thread uses this.
  private boolean hasEnded;

  /// @param source closes with this
  public ReadAheadInput(InputStream source) {
    this.source = source;
    for (int i = 0; i < PIECE_COUNT; i++) {
      pieces.add(reader.submit(this::readPiece));
    }
  }

  private ByteBuffer readPiece() throws IOException {
    byte[] bytes = new byte[PIECE_BYTES];
    int count = 0;
    try {
      count = hasEnded ? 0 : source.readNBytes(bytes, 0, bytes.length);
      return ByteBuffer.wrap(bytes, 0, count);
    } finally {
      hasEnded = count < bytes.length;
    }
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    ByteBuffer piece = Waiting.on(pieces.element());
    if (!piece.hasRemaining()) {
      return length == 0 ? 0 : -1;
    }
    int count = Math.min(length, piece.remaining());
    piece.get(target, offset, count);
    if (!piece.hasRemaining()) {
      Future<ByteBuffer> _ = pieces.remove();
      pieces.add(reader.submit(this::readPiece));
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    try (source) {
      reader.close();
    }
  }
}
