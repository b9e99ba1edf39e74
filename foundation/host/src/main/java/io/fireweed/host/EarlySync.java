package io.fireweed.host;

import io.fireweed.format.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// Syncs a file again and again while it is written, so that the sync which counts finds little
/// left to do. Linux would leave gigabytes in memory for half a minute.
public final class EarlySync implements Closeable {
  private static final long PAUSE_MILLIS = 200;

  private final CountDownLatch written = new CountDownLatch(1);
  private final FutureTask<Path> task;

  /// @param file is closed after the last sync; it may be renamed or deleted meanwhile
  public EarlySync(DiskFile file) {
    this.task = new FutureTask<>(() -> sync(file));
    Thread.ofPlatform().daemon().name("early-sync").start(task);
  }

  private Path sync(DiskFile file) throws IOException, InterruptedException {
    try (file) {
      for (boolean isLast = false; !isLast; ) {
        isLast = written.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        file.forceData();
      }
      return file.path();
    }
  }

  /// Begins the last sync, and does not wait for it.
  @Override
  public void close() {
    written.countDown();
  }

  /// Waits for the last sync. Whoever relies on the file must call this, because Linux does not
  /// report a failed write again to somebody who opens the file later.
  public void await() throws IOException {
    close();
    Path _ = Waiting.on(task);
  }
}
