package io.fireweed.restore.packed;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.UnsupportedException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
@Tag("release")
class ZipArchiveTest {
  @TempDir Path folder;

  @Test
  void anArchiveOfTooManyFilesIsRefusedBeforeAnyIsRead() throws IOException {
    Path path = folder.resolve("many.zip");
    try (ZipOutputStream zip =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(path)))) {
      for (int index = 0; index <= ArchiveEntry.ENTRIES_MAX; index++) {
        zip.putNextEntry(new ZipEntry("file-" + index));
      }
    }

    assertThatThrownBy(() -> ZipArchive.list(path))
        .isInstanceOf(UnsupportedException.class)
        .hasMessageContaining("limit of 100000 files");
  }
}
