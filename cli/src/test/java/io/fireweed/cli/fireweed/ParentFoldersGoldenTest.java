package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Recorded sets of files, with and without the folders above them. [FilesIT] records them.
@Tag("restore")
class ParentFoldersGoldenTest {
  @TempDir Path folder;

  @Test
  void savedFoldersComeBackWithTheirModes() throws IOException {
    assertThat(restore("repository-1-parents.zip").err()).doesNotContain("no owner and mode");

    assertThat(mode("etc")).isEqualTo(040755);
    assertThat(mode("etc/kubernetes")).isEqualTo(040711);
    assertThat(mode("etc/kubernetes/manifests-stopped")).isEqualTo(040770);
    assertThat(mode("etc/kubernetes/pki")).isEqualTo(040750);
  }

  @Test
  void foldersThatWereNotSavedArePrivate() throws IOException {
    assertThat(restore("repository-1-files.zip").err())
        .contains("no owner and mode", "root/etc/kubernetes");

    assertThat(mode("etc")).isEqualTo(040700);
    assertThat(mode("etc/kubernetes")).isEqualTo(040700);
    assertThat(mode("etc/kubernetes/pki")).isEqualTo(040750);
  }

  private FireweedRun restore(String recorded) throws IOException {
    RecordedFiles.unpack(recorded, folder);
    return new BackedUp(folder.resolve("encrypted"))
        .run("files restore", "latest", "--machine=m1", "--root=" + folder.resolve("root"))
        .requireExit(0);
  }

  private Object mode(String path) throws IOException {
    return Files.getAttribute(folder.resolve("root").resolve(path), "unix:mode");
  }
}
