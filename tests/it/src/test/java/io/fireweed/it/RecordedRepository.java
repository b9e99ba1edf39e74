package io.fireweed.it;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// The unencrypted repository that the first release has written.
public final class RecordedRepository {
  private RecordedRepository() {}

  /// Makes the repository `backups`, with holes and two histories of the cluster `prod`.
  public static void unpackIn(Path folder) throws IOException {
    Path recorded =
        Checkout.root().resolve("cli/src/test/resources/io/fireweed/cli/fireweed/repository-1.zip");
    try (FileSystem zip = FileSystems.newFileSystem(recorded);
        Stream<Path> files = Files.walk(zip.getPath("plain"))) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(file.toString().replaceFirst("plain", "backups")));
      }
    }
  }
}
