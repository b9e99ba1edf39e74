package io.fireweed.server.log;

import io.fireweed.raft.Limits;
import java.util.concurrent.atomic.AtomicInteger;

/// Memory for the newest entries of logs. All logs that are open in it share it alike.
///
/// Count alone does not bound a log: a few hundred entries of a mebibyte each are more than many a
/// heap, and in a cluster the same entries reach all members at once.
public final class LogRoom {
  /// That of this program, which may run several members.
  public static final LogRoom HEAP = new LogRoom(Runtime.getRuntime().maxMemory() / 16);

  /// What one message may have; an entry that is longer travels alone.
  private static final long MESSAGE_BYTES = 1 << 20;

  private final long totalBytes;
  private final AtomicInteger open = new AtomicInteger();

  public LogRoom(long totalBytes) {
    this.totalBytes = totalBytes;
  }

  /// {@return what a consensus core may keep and send at once beside its log, by the same measure}
  public Limits coreLimits() {
    long applying = Math.clamp(totalBytes / 2, 2 * MESSAGE_BYTES, 64 * MESSAGE_BYTES);
    long inflight = Math.clamp(totalBytes / 4, 2 * MESSAGE_BYTES, 16 * MESSAGE_BYTES);
    long unstable = Math.max(totalBytes, 4 * MESSAGE_BYTES);
    return new Limits(MESSAGE_BYTES, applying, 8 * unstable, 512, inflight, unstable);
  }

  Share share() {
    open.incrementAndGet();
    return new Share();
  }

  /// The part of one log, until it is closed.
  final class Share implements AutoCloseable {
    private boolean isClosed;

    /// {@return how much it may have now}
    long bytes() {
      return totalBytes / Math.max(1, open.get());
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        open.decrementAndGet();
      }
    }
  }
}
