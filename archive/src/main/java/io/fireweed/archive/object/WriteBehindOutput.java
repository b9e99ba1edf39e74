package io.fireweed.archive.object;

import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// A stream whose target another thread writes, while the caller prepares the next bytes.
///
/// Only [#close] writes the last bytes. A failed write is thrown by a later write, or by [#close].
final class WriteBehindOutput extends OutputStream {
  static final int PIECE_BYTES = 1 << 18;
  private static final int MAX_PIECES = 4;

  private final OutputStream target;
  private final ExecutorService writer = Executors.newSingleThreadExecutor();
  private final Deque<Future<ByteBuffer>> writes = new ArrayDeque<>();
  private ByteBuffer filling = ByteBuffer.allocate(PIECE_BYTES);

  /// @param target closes with this
  WriteBehindOutput(OutputStream target) {
    this.target = target;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    for (int at = from; at < from + count; ) {
      if (!filling.hasRemaining()) {
        ByteBuffer next =
            writes.size() < MAX_PIECES
                ? ByteBuffer.allocate(PIECE_BYTES)
                : Waiting.on(writes.remove());
        send(filling);
        filling = next;
      }
      int length = Math.min(filling.remaining(), from + count - at);
      filling.put(bytes, at, length);
      at += length;
    }
  }

  private void send(ByteBuffer piece) {
    writes.add(
        writer.submit(
            () -> {
              target.write(piece.array(), piece.arrayOffset(), piece.position());
              return piece.clear();
            }));
  }

  @Override
  public void close() throws IOException {
    if (writer.isShutdown()) {
      return;
    }
    try (target;
        writer) {
      send(filling);
      while (!writes.isEmpty()) {
        ByteBuffer _ = Waiting.on(writes.remove());
      }
    }
  }
}
