package io.fireweed.restore.snapshot;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.schema.LeaseRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.IOException;
import java.util.Arrays;

/// The leases that the keys of a snapshot are attached to, and the `lease` bucket that holds them.
///
/// A db holds only the leases of its newest revision. A lease that has ended since the snapshot's
/// revision is created again, with the shortest time to live among the others. A point of a
/// repository follows the same rule.
final class NeededLeases {
  private static final long FALLBACK_SECONDS = 60;

  /// What becomes of leases that no key is attached to.
  enum Others {
    KEPT,
    DROPPED
  }

  /// With the sign bit flipped, so that they sort as the keys of the bucket do.
  private long[] ids = new long[64];

  private int count;

  void add(long id) {
    if (count == ids.length) {
      sort();
      ids = count < ids.length / 2 ? ids : Arrays.copyOf(ids, 2 * ids.length);
    }
    ids[count++] = id ^ Long.MIN_VALUE;
  }

  /// Sorts the ids, and removes duplicates.
  private void sort() {
    Arrays.sort(ids, 0, count);
    int distinct = 0;
    for (int i = 0; i < count; i++) {
      if (distinct == 0 || ids[i] != ids[distinct - 1]) {
        ids[distinct++] = ids[i];
      }
    }
    count = distinct;
  }

  private long id(int index) {
    return ids[index] ^ Long.MIN_VALUE;
  }

  /// Writes the rows of the bucket. {@return how many leases were made anew}
  long write(Bucket source, Origin where, Others others, BulkWriter writer) throws IOException {
    sort();
    long seconds = shortestSeconds(source, where);
    long guessed = 0;
    int next = 0;
    for (Cursor old = source.cursor(); old.next(); ) {
      long id = Bytes.of(old.key()).longAt(0);
      for (; next < count && Long.compareUnsigned(id(next), id) < 0; next++, guessed++) {
        add(new LeaseRow(id(next), seconds, 0), writer);
      }
      boolean isNeeded = next < count && id(next) == id;
      next += isNeeded ? 1 : 0;
      if (isNeeded || others == Others.KEPT) {
        writer.add(old.key(), old.value());
      }
    }
    for (; next < count; next++, guessed++) {
      add(new LeaseRow(id(next), seconds, 0), writer);
    }
    return guessed;
  }

  private static long shortestSeconds(Bucket source, Origin where) {
    long shortest = Long.MAX_VALUE;
    for (Cursor old = source.cursor(); old.next(); ) {
      shortest = Math.min(shortest, LeaseRow.decode(old.key(), old.value(), where).ttlSeconds());
    }
    return shortest == Long.MAX_VALUE ? FALLBACK_SECONDS : shortest;
  }

  private static void add(LeaseRow row, BulkWriter writer) throws IOException {
    writer.add(row.key().segment(), row.value().segment());
  }
}
