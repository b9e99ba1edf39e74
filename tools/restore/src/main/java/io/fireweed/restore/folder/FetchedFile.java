package io.fireweed.restore.folder;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.hash.HashKv;
import java.io.IOException;
import java.nio.file.Path;

/// A snapshot of a folder as a plain file of this machine, until this is closed.
///
/// @param file the snapshot itself if it is plain and local, else a temporary file
public record FetchedFile(TakenFile taken, Path file, Scratch scratch) implements AutoCloseable {
  /// {@return the revision at which the snapshot was taken}
  public long revision() throws IOException {
    try (DbFile db = DbFile.open(new LocalDisk(), file);
        ReadTx rows = db.read()) {
      return HashKv.currentRevision(rows);
    }
  }

  @Override
  public void close() throws IOException {
    scratch.close();
  }
}
