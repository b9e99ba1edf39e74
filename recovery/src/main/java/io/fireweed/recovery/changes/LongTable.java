package io.fireweed.recovery.changes;

import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Room;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A hash table from a number to a few numbers, in a mapped file: it takes no heap, and the system
/// can page it out.
final class LongTable implements AutoCloseable {
  private static final long FIRST_SLOT_COUNT = 1 << 10;
  private static final int GROWTH = 4;
  private static final long MIXER = 0x9e3779b97f4a7c15L;

  private final Path file;
  private final int slotLongs;
  private Arena arena = Arena.ofConfined();
  private MemorySegment slots;
  private long slotCount = FIRST_SLOT_COUNT;
  private long usedCount;

  /// @param file a free name, which stays free
  LongTable(Path file, int valueLongs) throws IOException {
    this.file = file;
    this.slotLongs = 1 + valueLongs;
    this.slots = map(slotCount, arena);
  }

  /// {@return a number that stands for some bytes; never 0} Two of ten million keys share one in
  /// about one of 400,000 tables, and then only their grouping may be wrong.
  static long hash(Bytes bytes) {
    long hash = bytes.length();
    for (int i = 0; i < bytes.length(); i++) {
      hash = (hash ^ (bytes.at(i) & 0xff)) * MIXER;
      hash ^= hash >>> 29;
    }
    return hash == 0 ? 1 : hash;
  }

  /// {@return the values of a key; zeros if it has none}
  long[] get(long key) {
    long[] values = new long[slotLongs - 1];
    MemorySegment.copy(
        slots, ValueLayout.JAVA_LONG, (find(key) + 1) * Long.BYTES, values, 0, values.length);
    return values;
  }

  /// @param key not 0
  void put(long key, long... values) throws IOException {
    if (2 * usedCount >= slotCount) {
      grow();
    }
    long at = find(key);
    if (slots.getAtIndex(ValueLayout.JAVA_LONG, at) == 0) {
      slots.setAtIndex(ValueLayout.JAVA_LONG, at, key);
      usedCount++;
    }
    MemorySegment.copy(
        values, 0, slots, ValueLayout.JAVA_LONG, (at + 1) * Long.BYTES, slotLongs - 1);
  }

  /// {@return the index of the key, or of the free slot where it belongs}
  private long find(long key) {
    long slot = (key * MIXER) >>> Long.numberOfLeadingZeros(slotCount - 1);
    while (true) {
      long found = slots.getAtIndex(ValueLayout.JAVA_LONG, slot * slotLongs);
      if (found == key || found == 0) {
        return slot * slotLongs;
      }
      slot = (slot + 1) & (slotCount - 1);
    }
  }

  private void grow() throws IOException {
    MemorySegment old = slots;
    Arena next = Arena.ofConfined();
    slots = map(GROWTH * slotCount, next);
    slotCount *= GROWTH;
    long slotBytes = (long) slotLongs * Long.BYTES;
    for (long offset = 0; offset < old.byteSize(); offset += slotBytes) {
      long key = old.get(ValueLayout.JAVA_LONG, offset);
      if (key != 0) {
        MemorySegment.copy(old, offset, slots, find(key) * Long.BYTES, slotBytes);
      }
    }
    arena.close();
    arena = next;
  }

  private MemorySegment map(long count, Arena owner) throws IOException {
    long sizeBytes = count * slotLongs * Long.BYTES;
    Room.require(
        file.resolveSibling(""),
        sizeBytes,
        "what is known of each key",
        "name a folder with room: TMPDIR=DIR fireweed ...");
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      return channel.map(FileChannel.MapMode.READ_WRITE, 0, sizeBytes, owner);
    }
  }

  @Override
  public void close() {
    arena.close();
  }
}
