package io.fireweed.restore.packed;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/// Reads some files of an archive in one pass.
interface EntryReader extends Closeable {
  /// {@return the content of an entry that comes after the last one} It closes with this reader.
  InputStream next(ArchiveEntry entry) throws IOException;
}
