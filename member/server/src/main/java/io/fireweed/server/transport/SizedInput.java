package io.fireweed.server.transport;

import io.fireweed.host.BulkInput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/// A body whose length is known. What comes behind it stays where it is.
final class SizedInput extends BulkInput {
  private final InputStream in;
  private long left;

  SizedInput(InputStream in, long length) {
    this.in = in;
    this.left = length;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (left == 0) {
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
}
