package io.fireweed.format.checksum;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// FNV-1a with 64 bits: offset basis `cbf29ce484222325`, prime `100000001b3`.
///
/// Worked example: no bytes give `cbf29ce484222325`, the byte `61` gives `af63dc4c8601ec8c`.
///
/// Source: the FNV specification; bbolt 1.3.3 to 1.5.0 use it over the first 56 bytes of a meta.
public final class Fnv1a64 {
  private static final long BASIS = 0xcbf29ce484222325L;
  private static final long PRIME = 0x100000001b3L;

  private Fnv1a64() {}

  /// {@return the hash of all bytes of `bytes`}
  public static long of(MemorySegment bytes) {
    long hash = BASIS;
    for (long i = 0; i < bytes.byteSize(); i++) {
      hash ^= bytes.get(ValueLayout.JAVA_BYTE, i) & 0xff;
      hash *= PRIME;
    }
    return hash;
  }

  /// {@return the hash of a part of an array}
  public static long of(byte[] bytes, int offset, int length) {
    long hash = BASIS;
    for (int i = offset; i < offset + length; i++) {
      hash = (hash ^ (bytes[i] & 0xff)) * PRIME;
    }
    return hash;
  }
}
