package io.fireweed.store.remote;

import io.fireweed.host.BulkInput;
import io.fireweed.store.SlowestTransfer;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// The body of an answer, which ends early when its connection fails or is slower than an upload
/// may be.
///
/// A socket's own time limit does not notice that, because every byte starts it anew. So the body
/// is read in pieces, each within a limit. Only the time spent waiting for a piece counts, since a
/// caller may pause between its reads.
final class PacedInput extends BulkInput {
  private static final int PIECE_BYTES = 256 << 10;

  private final InputStream body;
  private final Attempts attempts;
  private final byte[] piece;
  private long unfetchedBytes;

  /// How much of the piece has arrived. The thread that fetches it may write on after its limit,
  /// but only behind `end`, and no other piece follows then.
  private volatile int arrived;

  private int position;
  private int end;

  /// How far the connection has fallen behind the slowest pace. A fast start earns no credit.
  private Duration delay = Duration.ZERO;

  PacedInput(InputStream body, long sizeBytes, Attempts attempts) {
    this.body = body;
    this.attempts = attempts;
    this.piece = new byte[Math.clamp(sizeBytes, 0, PIECE_BYTES)];
    this.unfetchedBytes = sizeBytes;
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    if (position == end && unfetchedBytes > 0) {
      fetch((int) Math.min(unfetchedBytes, piece.length));
    }
    if (position == end) {
      return -1;
    }
    int count = Math.min(length, end - position);
    System.arraycopy(piece, position, target, offset, count);
    position += count;
    return count;
  }

  private void fetch(int wanted) {
    long beganNanos = System.nanoTime();
    arrived = 0;
    try {
      int _ = Attempts.once(attempts.limit(wanted).minus(delay), () -> fill(wanted));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException cutOrLate) {
      // The caller requests the rest anew, and reports it if that fails too.
    }
    position = 0;
    end = arrived;
    unfetchedBytes = end < wanted ? 0 : unfetchedBytes - wanted;
    Duration late =
        delay.plusNanos(System.nanoTime() - beganNanos).minus(SlowestTransfer.timeFor(wanted));
    delay = Collections.max(List.of(Duration.ZERO, late));
  }

  private int fill(int wanted) throws IOException {
    int done = 0;
    for (int count; done < wanted && (count = body.read(piece, done, wanted - done)) >= 0; ) {
      done += count;
      arrived = done;
    }
    return done;
  }

  @Override
  public void close() throws IOException {
    body.close();
  }
}
