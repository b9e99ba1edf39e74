package io.fireweed.server.log;

import io.fireweed.format.raftlog.Entry;
import io.fireweed.raft.log.EntryBuffer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Entries that have left the memory and are wanted again, for members that lag behind: what was
/// read of them, and what is still to be read. Used by the core's thread alone.
///
/// Invariant: what is here stands in the log as it is now.
final class OldEntries {
  /// Several messages, so that a member that catches up seldom waits.
  private static final long BLOCK_BYTES_MAX = 4 << 20;

  private static final long BLOCK_BYTES_MIN = 1 << 20;

  /// One for each member that catches up, and one for this member's own state.
  private static final int MAX_BLOCKS = 4;

  private final Deque<EntryBuffer> blocks = new ArrayDeque<>();
  private final List<LogRead> awaited = new ArrayList<>();
  private final List<LogRead> toTake = new ArrayList<>();

  /// {@return how much to read at once, all blocks together not much more than `room`}
  static long blockBytes(long room) {
    return Math.clamp(room / MAX_BLOCKS, BLOCK_BYTES_MIN, BLOCK_BYTES_MAX);
  }

  /// {@return whether the entry at `index` is here}
  boolean has(long index) {
    return blocks.stream().anyMatch(block -> holds(block, index));
  }

  private static boolean holds(EntryBuffer block, long index) {
    return index >= block.first() && index < block.end();
  }

  boolean isAwaited(long index) {
    return awaited.stream().anyMatch(read -> read.from() == index);
  }

  void await(LogRead read) {
    awaited.add(read);
    toTake.add(read);
  }

  /// {@return reads that nobody has taken yet}
  List<LogRead> take() {
    List<LogRead> taken = List.copyOf(toTake);
    toTake.clear();
    return taken;
  }

  /// Takes what was read, unless the log has changed there since.
  ///
  /// @throws IOException if the files could not be read
  void done(LogRead read) throws IOException {
    if (awaited.remove(read)) {
      blocks.addLast(read.entries());
      if (blocks.size() > MAX_BLOCKS) {
        blocks.removeFirst();
      }
    }
  }

  /// {@return `[from, to)` as far as it is in one piece here, cut where it would exceed `maxBytes`;
  /// nothing if the first is not here}
  List<Entry> slice(long from, long to, long maxBytes) {
    for (EntryBuffer block : blocks) {
      if (holds(block, from)) {
        List<Entry> found = block.slice(from, Math.min(to, block.end()), maxBytes);
        blocks.remove(block);
        if (from + found.size() < block.end()) { // Else it has been read to its end.
          blocks.addLast(block);
        }
        return found;
      }
    }
    return List.of();
  }

  /// Entries from `index` on are no longer in the log.
  void cut(long index) {
    blocks.removeIf(block -> block.end() > index);
    awaited.removeIf(read -> read.to() > index);
  }

  /// Entries before `index` are no longer in the log, and their files may go.
  void dropBefore(long index) {
    blocks.removeIf(block -> block.first() < index);
    awaited.removeIf(read -> read.from() < index);
  }
}
