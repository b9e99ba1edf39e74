package io.fireweed.archive.rows;

import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// The names of etcd's own locks and elections. Their clients give each contender the key
/// `NAME/LEASE`, with the lease in hexadecimal.
public final class LockNames {
  private LockNames() {}

  /// {@return whether a key is a lock by its name alone, however long its lease is} Locks use the
  /// large ids that etcd chooses, which end no other name by chance.
  public static boolean isLock(Bytes key, long lease) {
    return lease > Integer.MAX_VALUE && findQueue(key, lease).isPresent();
  }

  /// {@return the name of the lock or election that a key would be queued for}
  public static Optional<Bytes> findQueue(Bytes key, long lease) {
    Bytes end = Bytes.ofUtf8("/" + Long.toHexString(lease));
    int length = key.length() - end.length();
    return length >= 0 && key.slice(length, key.length()).equals(end)
        ? Optional.of(key.slice(0, length))
        : Optional.empty();
  }
}
