package io.fireweed.recovery.control;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Decides what `files` may list. A listed file that goes missing raises an alarm, so those that a
/// boot removes are left out.
public final class LastingFiles {
  private LastingFiles() {}

  public static boolean isListable(Path path) {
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
