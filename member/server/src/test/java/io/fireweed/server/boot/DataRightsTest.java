package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("server")
class DataRightsTest {
  @Test
  void aDirectoryThatOthersCanEnterIsTooWide(@TempDir Path work) throws Exception {
    assertThat(DataRights.findTooWide(work.resolve("new"))).isEmpty();
    Path directory = Files.createDirectory(work.resolve("data"));
    for (String rights : new String[] {"rwxr-xr-x", "rwx--x---", "rwx------"}) {
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(rights));
      assertThat(DataRights.findTooWide(directory).orElse("rwx------")).isEqualTo(rights);
    }
  }
}
