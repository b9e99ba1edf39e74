package io.fireweed.it.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("durability")
@Tag("release")
class LoopDiskIT {
  @Test
  void aDiskComesBackAlthoughAnotherNamespaceHasCopiedItsMount(@TempDir Path folder)
      throws IOException {
    try (LoopDisk disk = LoopDisk.assume(LoopDisk.Kind.EXT4, folder.resolve("disk"))) {
      Process other =
          new ProcessBuilder("unshare", "--mount", "sh", "-c", "echo; exec cat").start();
      try {
        assumeTrue(other.getInputStream().read() > 0, "no mount namespaces here");
        disk.cutPower();
        disk.mountAgain();

        assertThat(Files.writeString(disk.at().resolve("file"), "back")).hasContent("back");
      } finally {
        other.destroy();
      }
    }
  }
}
