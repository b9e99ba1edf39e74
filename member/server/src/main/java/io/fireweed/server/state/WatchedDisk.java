package io.fireweed.server.state;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LayeredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/// The db's disk, which can be asked whether it answers.
///
/// A commit, a compaction or a defragmentation may take minutes; but each is made of many calls,
/// and one that takes as long is a disk that has stopped. Reading is not watched: it goes through
/// mapped memory.
///
/// Whoever writes the db makes one call at a time.
final class WatchedDisk extends LayeredDisk {
  private final AtomicLong calls = new AtomicLong();
  private volatile long underWay;

  WatchedDisk(Disk below) {
    super(below);
  }

  /// {@return the number of the call under way, 0 if there is none; for any thread}
  long callUnderWay() {
    return underWay;
  }

  private interface Call {
    void run() throws IOException;
  }

  private void watch(Call call) throws IOException {
    underWay = calls.incrementAndGet();
    try {
      call.run();
    } finally {
      underWay = 0;
    }
  }

  @Override
  protected DiskFile layered(DiskFile file) {
    return new WatchedFile(file);
  }

  @Override
  public void replace(Path from, Path to) throws IOException {
    watch(() -> super.replace(from, to));
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    watch(() -> super.forceDirectory(directory));
  }

  private final class WatchedFile extends LayeredFile {
    WatchedFile(DiskFile below) {
      super(below);
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      watch(() -> super.write(source, offset));
    }

    @Override
    public void truncate(long size) throws IOException {
      watch(() -> super.truncate(size));
    }

    @Override
    public void forceData() throws IOException {
      watch(super::forceData);
    }

    @Override
    public void force() throws IOException {
      watch(super::force);
    }
  }
}
