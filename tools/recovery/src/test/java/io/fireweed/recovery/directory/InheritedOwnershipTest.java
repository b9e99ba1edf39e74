package io.fireweed.recovery.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.InheritedVolume;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("recovery")
class InheritedOwnershipTest {
  public static void main(String[] arguments) throws IOException {
    Ownership.copy(new LocalDisk(), Path.of(arguments[0], "old"), Path.of(arguments[0], "new"));
  }

  @Test
  void aPodReplacesTheMemberOfAnotherUserIfTheirGroupMayUseIt(@TempDir Path volume)
      throws IOException {
    Files.createFile(Files.createDirectory(volume.resolve("old")).resolve("db"));
    InheritedVolume.giveAway(volume);
    Path db = Files.createFile(Files.createDirectory(volume.resolve("new")).resolve("db"));
    Map<String, String> pod = Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1");

    InheritedVolume.run(InheritedOwnershipTest.class, volume, pod).requireSuccess();
    assertThat(Files.getPosixFilePermissions(db)).contains(PosixFilePermission.GROUP_WRITE);

    Files.setPosixFilePermissions(
        volume.resolve("old/db"), PosixFilePermissions.fromString("rw-------"));
    assertThat(InheritedVolume.run(InheritedOwnershipTest.class, volume, pod).requireExit(1).err())
        .contains("cannot give");
  }
}
