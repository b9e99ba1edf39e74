package io.fireweed.server.transport;

import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// A body of unknown length: gathers bytes and sends them as one chunk when it is full or flushed.
/// [ChunkedInput] shows the layout.
///
/// Length and line ends stand in the same buffer as the bytes, so a chunk is a single write.
final class ChunkedOutput extends OutputStream {
  private static final int ROOM_BYTES = 64 << 10;
  private static final int DIGITS = 8;
  private static final int HEAD_BYTES = DIGITS + 2;
  private static final byte[] END = "0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private final OutputStream out;
  private final byte[] buffer = new byte[HEAD_BYTES + ROOM_BYTES + 2];
  private int at = HEAD_BYTES;

  ChunkedOutput(OutputStream out) {
    this.out = out;
  }

  /// {@return whether something waits for a flush}
  boolean isHolding() {
    return at > HEAD_BYTES;
  }

  @Override
  public void write(int value) throws IOException {
    ensureRoom(1);
    buffer[at++] = (byte) value;
  }

  /// Eight bytes, big-endian.
  void writeLong(long value) throws IOException {
    ensureRoom(Long.BYTES);
    for (int shift = 56; shift >= 0; shift -= 8) {
      buffer[at++] = (byte) (value >>> shift);
    }
  }

  void write(Bytes bytes) throws IOException {
    write(bytes.buffer());
  }

  void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      ensureRoom(1);
      int count = Math.min(bytes.remaining(), HEAD_BYTES + ROOM_BYTES - at);
      bytes.get(buffer, at, count);
      at += count;
    }
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    write(ByteBuffer.wrap(source, offset, length));
  }

  private void ensureRoom(int count) throws IOException {
    if (HEAD_BYTES + ROOM_BYTES - at < count) {
      flush();
    }
  }

  @Override
  public void flush() throws IOException {
    if (!isHolding()) {
      return;
    }
    String length = HexFormat.of().toHexDigits(at - HEAD_BYTES);
    for (int i = 0; i < DIGITS; i++) {
      buffer[i] = (byte) length.charAt(i);
    }
    buffer[DIGITS] = '\r';
    buffer[DIGITS + 1] = '\n';
    buffer[at++] = '\r';
    buffer[at++] = '\n';
    int end = at;
    at = HEAD_BYTES;
    out.write(buffer, 0, end);
  }

  /// Sends what is left and says that it was all.
  void end() throws IOException {
    flush();
    out.write(END);
  }
}
