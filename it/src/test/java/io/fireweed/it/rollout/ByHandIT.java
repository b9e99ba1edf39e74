package io.fireweed.it.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Slow;
import io.fireweed.it.machines.MachineRoom;
import io.fireweed.it.manual.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new user follows the manual. The shared `/mnt` stands in for copying between the machines.
@Slow
class ByHandIT {
  private static final String INSTALL = "apt-get install -y --no-remove ./fireweed_*.deb";

  @Test
  void theManualLeadsFromThePackageToReadyWithoutALineOfConfiguration(@TempDir Path folder)
      throws IOException {
    assertThat(Page.of("docs/install.md").text()).contains(INSTALL);
    try (MachineRoom room = new MachineRoom(folder.resolve("machines"))) {
      DebianCluster cluster = DebianCluster.start(room);
      Files.copy(cluster.deb(), room.shared().resolve(cluster.deb().getFileName()));

      cluster.runOnAll("cd /mnt; " + INSTALL);
      Page.of("docs/backup/setup.md").steps().stream()
          .filter(step -> step.heading().equals("Set up with one command"))
          .forEach(
              step -> IO.println(room.machine(step.machine()).run("cd /mnt; " + step.command())));

      assertThat(cluster.runOnAll("fireweed doctor --identity /mnt/recovery-kit.txt"))
          .allSatisfy(
              said -> assertThat(said).contains("verdict  ready").doesNotContain("WARNING"));
      cluster.writeAndAwaitBackup("/orders");
    }
  }
}
