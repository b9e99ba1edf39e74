package io.fireweed.host;

import java.io.IOException;
import java.io.InputStream;

/// A stream that reads many bytes at a time, and a single one in the same way.
public abstract class BulkInput extends InputStream {
  protected BulkInput() {}

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public abstract int read(byte[] target, int offset, int length) throws IOException;
}
