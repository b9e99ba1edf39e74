package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Files beside the data in their format 1, which every later release must read. They were recorded
/// by [FilesIT], and are never written anew.
@Tag("restore")
class FilesGoldenTest {
  @TempDir Path folder;

  private BackedUp repo;

  @BeforeEach
  void unpack() throws IOException {
    RecordedFiles.unpack("repository-1-files.zip", folder);
    repo = new BackedUp(folder.resolve("encrypted"));
  }

  @Test
  void theyComeBackWithTheManifestBesideTheKubeletsFolder() throws IOException {
    repo.verify().requireExit(0);
    repo.run("files restore", "latest", "--machine=m1", "--root=" + folder.resolve("root"))
        .requireExit(0);

    Path top = folder.resolve("root/etc/kubernetes");
    assertThat(top.resolve("current")).isSymbolicLink().hasContent("of /etc/kubernetes/pki/sa.key");
    assertThat(Files.getAttribute(top.resolve("pki"), "unix:mode")).isEqualTo(040750);
    assertThat(top.resolve("manifests-stopped/etcd.yaml"))
        .hasContent("of /etc/kubernetes/manifests/etcd.yaml");
    assertThat(top.resolve("manifests/etcd.yaml")).doesNotExist();
  }
}
