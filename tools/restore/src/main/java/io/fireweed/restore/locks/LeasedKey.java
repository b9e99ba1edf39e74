package io.fireweed.restore.locks;

import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;
import java.lang.foreign.MemorySegment;

/// A key of a point that has a lease.
///
/// @param position how many keys with a lease come before it, in the order of keys
/// @param row the revision of its last put
/// @param valueChecksum the CRC-32C of its value
record LeasedKey(Bytes key, long lease, int position, Revision row, int valueChecksum, Use use) {
  enum Use {
    /// The key is not restored, or grants nothing to a client.
    NONE,
    /// The key has a short or unknown TTL, or the name of one of etcd's own locks.
    LOCK,
    /// The key has a long lease. Only another holder suggests that it is a lock.
    DATA
  }

  boolean mayBeLock() {
    return use != Use.NONE;
  }

  /// {@return whether a later version of the key has another holder} The same value without a lease
  /// has none: that is how `put-back` brings data back.
  boolean isTakenBy(long otherLease, MemorySegment value) {
    return otherLease != lease && (otherLease != 0 || Crc32c.of(value) != valueChecksum);
  }

  StaleLocks.Lock stale(StaleLocks.Fate fate) {
    return new StaleLocks.Lock(key, position, row, fate);
  }
}
