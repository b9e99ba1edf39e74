package io.fireweed.restore.locks;

import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;

/// A key of a point that has a lease.
///
/// @param position how many keys with a lease come before it, in the order of keys
/// @param row the revision of its last put
/// @param mayBeLock whether it is restored at all, and could grant something to a client
record LeasedKey(Bytes key, long lease, int position, Revision row, boolean mayBeLock) {
  StaleLocks.Lock stale(StaleLocks.Fate fate) {
    return new StaleLocks.Lock(key, position, row, fate);
  }
}
