package io.fireweed.cli.fireweed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// Files that a release has written, as a zip among the resources of this package.
final class RecordedFiles {
  private RecordedFiles() {}

  static void unpack(String resource, Path folder) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(RecordedFiles.class.getResourceAsStream(resource))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Files.createDirectories(folder.resolve(entry.getName()).getParent());
        Files.copy(zip, folder.resolve(entry.getName()));
      }
    }
  }

  /// Packs `plain`, `encrypted`, `encrypted.kit` and `expected.txt` into a new file.
  static void pack(Path folder, Path target) throws IOException {
    try (ZipOutputStream zip =
        new ZipOutputStream(Files.newOutputStream(target, StandardOpenOption.CREATE_NEW))) {
      for (Path file :
          new BackedUp(folder).files("^(plain/|encrypted/|encrypted.kit|expected.txt)")) {
        zip.putNextEntry(new ZipEntry(folder.relativize(file).toString()));
        Files.copy(file, zip);
      }
    }
  }
}
