package io.fireweed.restore.locks;

import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// A key of a point that has a lease.
///
/// @param position how many keys with a lease come before it, in the order of keys
/// @param row the revision of its last put
/// @param valueChecksum the CRC-32C of its value
/// @param mayBeLock whether it is restored at all, and could grant something to a client
record LeasedKey(
    Bytes key, long lease, int position, Revision row, int valueChecksum, boolean mayBeLock) {
  /// {@return whether a later version of the key has another holder} The same value without a lease
  /// has none: that is how `put-back` brings data back.
  boolean isTakenBy(long otherLease, MemorySegment value) {
    return otherLease != lease && (otherLease != 0 || Crc32c.of(value) != valueChecksum);
  }

  /// {@return the name of the lock or election that a key is queued for, if it is such a key}
  /// etcd's clients give each contender the key `NAME/LEASE`, with the lease in hexadecimal.
  static Optional<Bytes> findQueue(Bytes key, long lease) {
    Bytes end = Bytes.ofUtf8("/" + Long.toHexString(lease));
    int length = key.length() - end.length();
    return length >= 0 && key.slice(length, key.length()).equals(end)
        ? Optional.of(key.slice(0, length))
        : Optional.empty();
  }

  StaleLocks.Lock stale(StaleLocks.Fate fate) {
    return new StaleLocks.Lock(key, position, row, fate);
  }
}
