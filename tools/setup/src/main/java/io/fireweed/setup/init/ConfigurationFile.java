package io.fireweed.setup.init;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// The configuration file that a workflow writes, or finds in place.
///
/// @param given the path as the operator gave it, which may be relative
/// @param name what refusals call the file
public record ConfigurationFile(Path given, String name) {
  public Path path() {
    return given.toAbsolutePath().normalize();
  }

  /// {@return whether the machine is already set up} An unreadable file or a link to an unmounted
  /// disk is refused, because it may be a configuration too.
  public boolean isFilledIn() throws IOException {
    if (Files.exists(path(), LinkOption.NOFOLLOW_LINKS) && !Files.isReadable(path())) {
      throw new RefusedException(
          path() + " exists, but cannot be read; it was not changed",
          "run this as root, or name another file with -c");
    }
    return SettingsFile.isFilledIn(given);
  }

  /// {@return a temporary file with the text, which becomes the configuration when it is published}
  AtomicFile stage(String text) throws IOException {
    Disk disk = LocalDisk.allowingShares();
    disk.createDirectories(path().resolveSibling(""));
    AtomicFile staged = AtomicFile.replacing(disk, path());
    try {
      staged.file().write(Bytes.ofUtf8(text).buffer(), 0);
      return staged;
    } catch (IOException | RuntimeException failure) {
      try (staged) {
        throw failure;
      }
    }
  }
}
