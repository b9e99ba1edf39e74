package io.fireweed.storage.apply;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.schema.hash.KeyHash;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.lease.LeaseTable;
import io.fireweed.storage.mvcc.KeyFilter;
import io.fireweed.storage.mvcc.KeyRange;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// The keys that some entries can read or change. An [Applier] for those entries alone spares
/// itself the index of all other keys, which is most of its start.
public final class Footprint {
  /// Each row of the db is held against each of them.
  private static final int MAX_RANGES = 8;

  /// They are held in the heap, and one key may have megabytes.
  private static final long MAX_KEY_BYTES = 8 << 20;

  private final Set<Bytes> keys = new HashSet<>();
  private final Set<KeyRange> ranges = new HashSet<>();
  private long keyBytes;
  private boolean isEverything;

  /// Where users are checked, a put with a lease needs the rights to all keys of that lease.
  private boolean hasLeasedPut;

  /// {@return that of any entries}
  public static Footprint everything() {
    Footprint all = new Footprint();
    all.isEverything = true;
    return all;
  }

  public void add(Entry entry) {
    try {
      add(CommandDecoder.read(entry).command());
    } catch (Fault unreadable) {
      // It fails again if it is applied, and may never be.
      isEverything = true;
    }
  }

  private void add(Command command) {
    switch (command) {
      case Command.Put put -> {
        add(new KeyRange.Single(put.key()));
        hasLeasedPut |= put.lease() != LeaseTable.NO_LEASE;
      }
      case Command.DeleteRange delete -> add(delete.range());
      case Command.Range read -> add(read.query().range());
      case Command.Txn txn -> {
        txn.compares().forEach(compare -> add(compare.range()));
        txn.success().forEach(this::add);
        txn.failure().forEach(this::add);
      }
      case Command.Compaction _, Command.LeaseRevoke _, Command.AuthEnable _ -> isEverything = true;
      case Command.NoOp _,
          Command.NoEffect _,
          Command.LeaseGrant _,
          Command.LeaseCheckpoint _,
          Command.Alarm _,
          Command.Auth _,
          Command.Authenticate _,
          Command.Cluster _ -> {}
    }
  }

  private void add(KeyRange range) {
    keyBytes += range.first().length();
    isEverything |= keyBytes > MAX_KEY_BYTES;
    if (isEverything) {
      return;
    }
    if (range instanceof KeyRange.Single(Bytes key)) {
      keys.add(key);
    } else {
      ranges.add(range);
      isEverything |= ranges.size() > MAX_RANGES;
    }
  }

  /// Refuses a command that an index for this might not do for.
  void requireCovered(Command command) {
    if (isEverything) {
      return;
    }
    Footprint one = new Footprint();
    one.add(command);
    if (one.isEverything
        || (one.hasLeasedPut && !hasLeasedPut)
        || !keys.containsAll(one.keys)
        || !ranges.containsAll(one.ranges)) {
      throw new IllegalStateException("this applier was opened for other entries");
    }
  }

  /// {@return what lets those keys pass, and perhaps a few more}
  KeyFilter filter(BooleanSupplier checksUsers) {
    if (isEverything || (hasLeasedPut && checksUsers.getAsBoolean())) {
      return KeyFilter.ALL;
    }
    long[] hashes =
        keys.stream()
            .mapToLong(key -> KeyHash.of(key.segment(), 0, key.length()))
            .sorted()
            .toArray();
    KeyRange[] spans = ranges.toArray(KeyRange[]::new);
    return (base, offset, length) -> {
      for (KeyRange span : spans) {
        if (span.contains(base, offset, length)) {
          return true;
        }
      }
      return hashes.length > 0
          && Arrays.binarySearch(hashes, KeyHash.of(base, offset, length)) >= 0;
    };
  }
}
