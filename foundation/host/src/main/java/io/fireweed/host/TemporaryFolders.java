package io.fireweed.host;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Where a small temporary file may go, also where `/tmp` is full or read-only.
public final class TemporaryFolders {
  private TemporaryFolders() {}

  /// {@return the best first; none need exist}
  public static List<String> all() {
    return Stream.of(
            System.getenv("TMPDIR"),
            System.getProperty("java.io.tmpdir"),
            System.getenv("STATE_DIRECTORY"),
            System.getenv("XDG_RUNTIME_DIR"),
            "/var/tmp",
            "/dev/shm",
            System.getProperty("user.home"))
        .filter(folder -> folder != null && folder.startsWith("/"))
        .distinct()
        .toList();
  }

  /// {@return the first that can take so many bytes, else the first}
  public static Path withRoom(long bytes) {
    return Path.of(
        all().stream()
            .filter(
                folder ->
                    Files.isWritable(Path.of(folder)) && new File(folder).getUsableSpace() > bytes)
            .findFirst()
            .orElse(all().getFirst()));
  }
}
