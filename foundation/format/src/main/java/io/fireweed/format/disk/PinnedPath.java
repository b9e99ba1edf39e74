package io.fireweed.format.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;

/// Holds on to the file that a path leads to now, whatever is renamed or linked afterwards. The
/// file is not opened, so a pipe does not block and no lock is dropped.
///
/// Source: `O_PATH` in open(2), and proc(5), of Linux.
final class PinnedPath implements AutoCloseable {
  private static final int O_PATH = 0x200000;

  private final int descriptor;

  PinnedPath(Path path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      this.descriptor = LockDescriptor.open(path, O_PATH, arena, LockDescriptor.newState(arena));
    } catch (IOException | RuntimeException | Error expected) {
      throw expected;
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /// {@return a path that leads to that file until this is closed}
  Path path() {
    return Path.of("/proc/self/fd/" + descriptor);
  }

  /// {@return whether it has that name in a directory, and so was not reached by a symbolic link}
  boolean isEntry(PinnedPath directory, Path name) throws IOException {
    return Files.readSymbolicLink(path())
        .equals(Files.readSymbolicLink(directory.path()).resolve(name));
  }

  @Override
  public void close() {
    LockDescriptor.close(descriptor);
  }
}
