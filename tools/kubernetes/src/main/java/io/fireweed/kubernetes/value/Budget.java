package io.fireweed.kubernetes.value;

import io.fireweed.format.fault.CorruptException;

/// The limits within which one value is decoded. They bound the stack and the heap.
final class Budget {
  /// The API server takes requests of 3 MiB, and etcd half of that unless told otherwise.
  static final int BYTES_MAX = 4 << 20;

  static final int DEPTH_MAX = 128;
  static final int NODES_MAX = 250_000;

  private int nodes;

  /// Counts a node. The object itself is at depth 1.
  void spend(int depth) {
    if (depth > DEPTH_MAX) {
      throw new CorruptException(
          "it is nested too deeply: fields are decoded at most " + DEPTH_MAX + " deep");
    }
    if (++nodes > NODES_MAX) {
      throw new CorruptException("it has too many fields: at most " + NODES_MAX + " are decoded");
    }
  }
}
