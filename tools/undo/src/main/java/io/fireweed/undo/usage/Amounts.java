package io.fireweed.undo.usage;

/// What some keys hold at the end of a period, and what was written to them in it. Bytes are those
/// of etcd's rows: the revision, the key, the value and their counters.
///
/// @param oldBytes of the replaced values and the tombstones that no compaction has removed yet
/// @param growthBytes the live bytes at the end of the period, less those at its start
/// @param writtenBytes of the puts and deletes
public record Amounts(
    long keys,
    long liveBytes,
    long oldBytes,
    long growthBytes,
    long puts,
    long deletes,
    long writtenBytes) {
  static final Amounts NONE = new Amounts(0, 0, 0, 0, 0, 0, 0);

  public long storedBytes() {
    return liveBytes + oldBytes;
  }

  public long writes() {
    return puts + deletes;
  }

  Amounts plus(Amounts other) {
    return new Amounts(
        keys + other.keys,
        liveBytes + other.liveBytes,
        oldBytes + other.oldBytes,
        growthBytes + other.growthBytes,
        puts + other.puts,
        deletes + other.deletes,
        writtenBytes + other.writtenBytes);
  }

  long[] toCounts() {
    return new long[] {keys, liveBytes, oldBytes, growthBytes, puts, deletes, writtenBytes};
  }

  static Amounts ofCounts(long[] counts) {
    return new Amounts(counts[0], counts[1], counts[2], counts[3], counts[4], counts[5], counts[6]);
  }
}
