package io.fireweed.restore.folder;

import io.fireweed.archive.point.Scratch;
import java.io.IOException;
import java.nio.file.Path;

/// A snapshot of a folder as a plain file of this machine, until this is closed.
///
/// @param file the snapshot itself if it is plain and local, else a temporary file
public record FetchedFile(TakenFile taken, Path file, Scratch scratch) implements AutoCloseable {
  @Override
  public void close() throws IOException {
    scratch.close();
  }
}
