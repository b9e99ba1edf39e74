package io.fireweed.server.transport;

import io.fireweed.format.fault.CorruptException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Numbers and byte strings as both kinds of frames have them: eight bytes, big-endian; a length,
/// then as many bytes.
final class FrameInput {
  private final InputStream in;
  private final byte[] number = new byte[Long.BYTES];

  FrameInput(InputStream in) {
    this.in = in;
  }

  /// {@return the next byte}
  int readByte() throws IOException {
    int value = in.read();
    if (value < 0) {
      throw new EOFException("EOF");
    }
    return value;
  }

  long readLong() throws IOException {
    if (in.readNBytes(number, 0, Long.BYTES) < Long.BYTES) {
      throw new EOFException("EOF");
    }
    return ByteBuffer.wrap(number).getLong();
  }

  /// {@return a number of bytes or things}
  int readCount(String what, int most) throws IOException {
    long value = readLong();
    if (value < 0 || value > most) {
      throw new CorruptException(
          what + ": expected at most " + most + ", found " + Long.toUnsignedString(value));
    }
    return (int) value;
  }

  /// {@return a byte string; memory is taken as the bytes come, not as they are announced}
  byte[] readBytes(String what, int most) throws IOException {
    int length = readCount(what, most);
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("unexpected EOF");
    }
    return bytes;
  }
}
