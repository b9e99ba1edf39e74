package io.fireweed.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("formats")
class RoomTest {
  @Test
  void aPlaceThatDoesNotExistYetHasOnlyTheRoomOfItsDisk(@TempDir Path folder) throws IOException {
    assertThat(Room.fits(folder.resolve("not/yet"), Long.MAX_VALUE / 2)).isFalse();
  }

  /// Like the root of a chroot, this file is on a file system that no mount table lists.
  @Test
  void aFileSystemThatCannotBeLookedUpStopsNoCommand() throws IOException {
    Path unlisted = Path.of("/proc/self/ns/mnt");
    assumeTrue(Files.exists(unlisted));

    assertThat(Room.fits(unlisted, 1)).isTrue();
    assertThat(Room.findType(unlisted)).isEmpty();
    assertThat(Room.device(unlisted)).isNotEqualTo(Room.device(Path.of("/")));
  }
}
