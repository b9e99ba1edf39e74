package io.fireweed.setup.discover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Decides what `files` may list. A listed file that goes missing raises an alarm, so those that a
/// boot removes are left out.
final class LastingFiles {
  private LastingFiles() {}

  static boolean isListable(Path path) {
    return Files.isReadable(path)
        && (Files.isRegularFile(path) || hasEntries(path))
        && Stream.of("/run", "/var/run").noneMatch(path::startsWith);
  }

  private static boolean hasEntries(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.findAny().isPresent();
    } catch (IOException noFolder) {
      return false;
    }
  }
}
