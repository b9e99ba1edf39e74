package io.fireweed.store.file;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/// Notices that the directory of a store has gone since it was used. A write below an empty mount
/// point would succeed, and begin a second store on another disk.
final class MountWatch {
  private final Path root;

  /// The device and inode of the directory, once it has had an object.
  private volatile Optional<Object> known = Optional.empty();

  MountWatch(Path root) {
    this.root = root;
  }

  void sawObject() throws IOException {
    if (known.isEmpty()) {
      known = findKey();
    }
  }

  /// Another directory will do if it has content: a disk that is mounted again may be a new device.
  void requireMounted() throws IOException {
    if (known.isEmpty()) {
      return;
    }
    Optional<Object> now = findKey();
    if (known.equals(now)) {
      return;
    }
    if (now.isEmpty() || isEmpty()) {
      throw new UnavailableException(
          Code.BACKUPS_NOT_FOUND,
          root + ": the repository's directory has disappeared or become empty while in use",
          Advice.of("is its disk mounted? To begin anew there: ")
              .runAnywhere("fireweed init REPO"));
    }
    known = now;
  }

  private Optional<Object> findKey() throws IOException {
    try {
      return Optional.ofNullable(Files.readAttributes(root, BasicFileAttributes.class).fileKey());
    } catch (NoSuchFileException gone) {
      return Optional.empty();
    }
  }

  private boolean isEmpty() throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
      return !entries.iterator().hasNext();
    }
  }
}
