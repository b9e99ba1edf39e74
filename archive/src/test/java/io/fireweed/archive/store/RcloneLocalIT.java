package io.fireweed.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RcloneLocalIT extends ObjectStoreContract {
  @Override
  String start() throws IOException {
    StoreServer.assumeProgram("rclone");
    environment =
        Map.of(
            "RCLONE_CONFIG",
            file(Bytes.ofUtf8("[here]\ntype = local\n")).toString(),
            // Meant for another use of rclone.
            "RCLONE_DRY_RUN",
            "true",
            "RCLONE_QUIET",
            "true",
            "RCLONE_EXCLUDE",
            "*");
    return "rclone:here:" + scratch.resolve("a place");
  }

  @Test
  void filesArePrivateAndAbandonedUploadsGo(@TempDir Path place) throws IOException {
    Path parts = Files.createDirectory(place.resolve(Names.PART + "s"));
    Files.createFile(parts.resolve("1000-a"));
    Files.createFile(parts.resolve("99999999999-b"));
    try (ObjectStore other = Stores.open("rclone:here:" + place, environment)) {
      assertThat(other.list("")).isEmpty();
      other.put("a/b", ONE);
    }
    assertThat(parts.toFile().list()).containsExactly("99999999999-b");
    assertThat(FileStoreTest.mode(place.resolve("a/b"))).isEqualTo("rw-------");
    assertThat(FileStoreTest.mode(place.resolve("a"))).isEqualTo("rwx------");
  }

  @Test
  void aMissingProgramOrRemoteAndABrokenFileAreTold() throws IOException {
    assertThatThrownBy(() -> Stores.open(store.location(), with("PATH", scratch.toString())))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("not on the PATH");
    assertThatThrownBy(() -> Stores.open("rclone:other:x", environment))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("remote in rclone.conf");
    Path broken = file(Bytes.ofUtf8("[here]\nhunter2\n"));
    assertThatThrownBy(
            () -> Stores.open(store.location(), with("RCLONE_CONFIG", broken.toString())))
        .hasMessageContaining("could not parse")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void rcloneDiesWithItsUser() throws IOException {
    ColdProcess.isSilentAndLeavesNothing(this, "software.amazon", "com.azure");
    assertThat(Files.readAllLines(scratch.resolve("children"))).hasSize(2);
  }
}
