package io.fireweed.undo.browse;

/// How many keys there are, and the bytes of their values.
public record Size(long keys, long bytes) {
  static final Size NONE = new Size(0, 0);

  Size plus(Size other) {
    return new Size(keys + other.keys, bytes + other.bytes);
  }
}
