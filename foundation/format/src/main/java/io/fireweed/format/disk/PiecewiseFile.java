package io.fireweed.format.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Forces what was written whenever a piece is full, so that no single force takes long: a slow
/// disk can be told from one that has stopped.
public final class PiecewiseFile extends LayeredFile {
  private static final long PIECE_BYTES = 32L << 20;

  private long unforcedBytes;

  public PiecewiseFile(DiskFile below) {
    super(below);
  }

  @Override
  public void write(ByteBuffer source, long offset) throws IOException {
    unforcedBytes += source.remaining();
    super.write(source, offset);
    if (unforcedBytes >= PIECE_BYTES) {
      forceData();
      unforcedBytes = 0;
    }
  }
}
