package io.fireweed.server.transport;

import io.fireweed.raft.log.EntrySizes;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.Propose;
import io.fireweed.raft.message.PeerMessage;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Messages that wait to be sent, bounded in number and in bytes. Nothing here waits: neither the
/// thread of raft, which adds, nor the one that takes.
final class Backlog {
  private final Queue<PeerMessage> messages = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final int maxCount;
  private final long maxBytes;

  Backlog(int maxCount, long maxBytes) {
    this.maxCount = maxCount;
    this.maxBytes = maxBytes;
  }

  /// {@return whether there was room}
  boolean add(PeerMessage message) {
    long size = sizeOf(message);
    // A single large message always goes, or its member would never get it.
    boolean isFull = bytes.get() > 0 && bytes.get() + size > maxBytes;
    if (isFull || count.get() >= maxCount) {
      return false;
    }
    count.incrementAndGet();
    bytes.addAndGet(size);
    messages.add(message);
    return true;
  }

  /// {@return the next message; null, if there is none}
  @Nullable PeerMessage poll() {
    PeerMessage next = messages.poll();
    if (next != null) {
      passed(next);
    }
    return next;
  }

  /// {@return whether the message was still here, which it is no longer}
  boolean takeBack(PeerMessage message) {
    boolean wasHere = messages.remove(message);
    if (wasHere) {
      passed(message);
    }
    return wasHere;
  }

  private void passed(PeerMessage message) {
    count.decrementAndGet();
    bytes.addAndGet(-sizeOf(message));
  }

  boolean isEmpty() {
    return messages.isEmpty();
  }

  static long sizeOf(PeerMessage message) {
    return switch (message) {
      case Append append -> EntrySizes.data(append.entries());
      case Propose propose -> EntrySizes.data(propose.entries());
      default -> 0;
    };
  }
}
