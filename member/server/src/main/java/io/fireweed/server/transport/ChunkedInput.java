package io.fireweed.server.transport;

import io.fireweed.host.BulkInput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/// A body of unknown length: chunks, each behind its length.
///
/// | bytes | meaning |
/// |---|---|
/// | hexadecimal digits, `\r\n` | length of the chunk; what follows a `;` is passed over |
/// | the chunk, `\r\n` | |
/// | `0\r\n`, lines, `\r\n` | the end |
///
/// A connection that breaks off before that end is told, never taken for it.
///
/// Source: RFC 9112.
final class ChunkedInput extends BulkInput {
  private static final int MAX_DIGITS = 15;
  private static final int MAX_LINE_BYTES = 4096;

  private final InputStream in;
  private long left;
  private boolean begun;
  private boolean ended;

  ChunkedInput(InputStream in) {
    this.in = in;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (left == 0 && !ended) {
      nextChunk();
    }
    if (ended) {
      return -1;
    }
    int count = in.read(target, offset, (int) Math.min(length, left));
    if (count < 0) {
      throw new EOFException("unexpected EOF");
    }
    left -= count;
    return count;
  }

  @Override
  public int available() throws IOException {
    return (int) Math.min(left, in.available());
  }

  private void nextChunk() throws IOException {
    if (begun && !line().isEmpty()) {
      throw new HttpText.MalformedException("a chunk is longer than it says");
    }
    begun = true;
    String line = line();
    int semicolon = line.indexOf(';');
    String digits = (semicolon < 0 ? line : line.substring(0, semicolon)).strip();
    boolean isHex = !digits.isEmpty() && digits.length() <= MAX_DIGITS;
    isHex &= digits.chars().allMatch(c -> Character.digit(c, 16) >= 0 && c < 128);
    if (!isHex) {
      throw new HttpText.MalformedException("bad length of a chunk");
    }
    left = Long.parseLong(digits, 16);
    if (left == 0) {
      ended = true;
      for (int lines = 0; !line().isEmpty(); lines++) {
        if (lines > 100) {
          throw new HttpText.MalformedException("too many trailers");
        }
      }
    }
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int value = in.read(); value != '\n'; value = in.read()) {
      if (value < 0) {
        throw new EOFException("unexpected EOF");
      }
      if (line.length() == MAX_LINE_BYTES) {
        throw new HttpText.MalformedException("a line between chunks is too long");
      }
      line.append((char) value);
    }
    int end = line.length();
    return end > 0 && line.charAt(end - 1) == '\r' ? line.substring(0, end - 1) : line.toString();
  }
}
