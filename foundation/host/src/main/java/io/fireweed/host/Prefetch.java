package io.fireweed.host;

import io.fireweed.format.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads a file from front to back on another thread, so that it is in the page cache.
///
/// A walk through a mapped db waits for the disk at every page that is missing. Linux reads ahead
/// only for a reader that goes in order.
public final class Prefetch implements Closeable {
  private static final int PIECE_BYTES = 1 << 18;

  private volatile boolean isClosed;

  /// @param file is closed at the end
  public Prefetch(DiskFile file) {
    Thread.ofPlatform().daemon().name("prefetch").start(() -> read(file));
  }

  private void read(DiskFile file) {
    ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    try (file) {
      long at = 0;
      while (!isClosed && file.read(piece.clear(), at) > 0) {
        at += piece.position();
      }
    } catch (IOException unreadable) {
      // The walk reports that, if it needs the page.
    }
  }

  /// Ends the reading, and does not wait for the disk.
  @Override
  public void close() {
    isClosed = true;
  }
}
