package io.fireweed.format.wal;

import java.nio.file.Path;

/// Where the record of an entry begins, and what it takes to read from there on.
///
/// @param offset of its length field
/// @param seedCrc the checksum of the log before it
public record EntryStart(long index, Path file, long offset, int seedCrc) {
  /// How much of a segment may follow before there is another start: what a reader passes over at
  /// most to find an entry.
  static final long SPAN_BYTES = 1 << 20;
}
