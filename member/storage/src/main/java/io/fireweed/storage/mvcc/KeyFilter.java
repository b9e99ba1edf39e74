package io.fireweed.storage.mvcc;

import java.lang.foreign.MemorySegment;

/// Which keys an index is to hold. It lets pass all rows of a key, or none.
public interface KeyFilter {
  KeyFilter ALL = (_, _, _) -> true;

  /// {@return whether the key of `length` bytes at `offset` of `base` is wanted}
  boolean contains(MemorySegment base, long offset, long length);
}
