package io.fireweed.it.rollout;

import static io.fireweed.it.rollout.DebianCluster.AS_CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Page;
import io.fireweed.it.machines.MachineRoom;
import io.fireweed.it.machines.SystemdMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// A new user follows the manual. The shared `/mnt` stands in for copying between the machines.
@Tag("rollout")
@Tag("release")
@Isolated
class ByHandIT {
  private static final String INSTALL = "apt-get install -y --no-remove ./fireweed_*.deb";
  private static final String WITH_KIT = "cd /mnt; export FIREWEED_IDENTITY=recovery-kit.txt; ";

  @Test
  void theManualLeadsFromThePackageToAnUndoAndARecovery(@TempDir Path folder) throws IOException {
    assertThat(Page.of("docs/install.md").text()).contains(INSTALL);
    try (MachineRoom room = new MachineRoom(folder.resolve("machines"))) {
      DebianCluster cluster = DebianCluster.start(room);
      Files.copy(cluster.deb(), room.shared().resolve(cluster.deb().getFileName()));

      room.machine(1).run(AS_CLIENT + "etcdctl put /shop/tea 4.50; etcdctl put /shop/coffee 3.20");
      cluster.runOnAll("cd /mnt; " + INSTALL);
      Page.of("docs/backup/setup.md").steps().stream()
          .filter(step -> step.heading().equals("Set up with one command"))
          .forEach(
              step -> IO.println(room.machine(step.machine()).run("cd /mnt; " + step.command())));

      assertThat(cluster.runOnAll("fireweed doctor --identity /mnt/recovery-kit.txt"))
          .allSatisfy(
              said -> assertThat(said).contains("verdict  ready").doesNotContain("WARNING"));
      undoAsInTheReadme(cluster);
      enableAuthentication(cluster);
      recoverOnReinstalledMachines(cluster);
    }
  }

  private static void undoAsInTheReadme(DebianCluster cluster) {
    SystemdMachine m1 = cluster.machines().getFirst();
    m1.run(AS_CLIENT + "etcdctl del --prefix /shop/");
    cluster.writeAndAwaitBackup("/orders");

    String change =
        m1.attempt(WITH_KIT + "fireweed changes | awk '/ delete .*shop/ { print $1 }'")
            .requireSuccess()
            .out()
            .strip();

    assertThat(m1.run(WITH_KIT + "fireweed undo " + change + " --confirm"))
        .contains("done: 2 written and read back");
    assertThat(m1.run(AS_CLIENT + "etcdctl get --prefix /")).contains("4.50", "3.20", "/orders/9");
  }

  /// The test's own certificate stands for the user `client`.
  private static void enableAuthentication(DebianCluster cluster) {
    SystemdMachine m1 = cluster.machines().getFirst();
    m1.run(
        AS_CLIENT
            + "for u in root client; do etcdctl user add $u:secret; etcdctl user grant-role $u root; done");
    cluster.runOnAll(
        """
        cd /etc/fireweed
        echo secret >password.txt
        sed -i 's/^cluster:.*/&\\n  user: root\\n  password-file: password.txt/' fireweed.yaml
        """);
    m1.run(AS_CLIENT + "etcdctl auth enable");
    cluster.runOnAll("fireweed backup");
  }

  private static void recoverOnReinstalledMachines(DebianCluster cluster) {
    String before = cluster.writeAndAwaitBackup("/later");
    cluster.machines().forEach(SystemdMachine::destroy);
    for (SystemdMachine machine : cluster.machines()) {
      cluster.room().call("etcd-cluster", "blank", String.valueOf(machine.number()));
    }
    cluster.runOnAll("cd /mnt; " + INSTALL);
    assertThat(cluster.machines().getFirst().run(WITH_KIT + "! fireweed node recover"))
        .contains("first restore its files");

    followRunbook(cluster, "Prepare reinstalled machines");
    followRunbook(cluster, "Recover on the same machines");

    cluster.runOnAll(WITH_KIT + "fireweed node wait --all; systemctl enable --now fireweed-agent");
    assertThat(cluster.machines()).map(DebianCluster::contents).containsOnly(before);
    cluster.writeAndAwaitBackup("/recovered");
  }

  private static void followRunbook(DebianCluster cluster, String heading) {
    cluster.runOnAll(
        WITH_KIT
            + "NAME=$HOSTNAME REPO=file:/mnt/backup/etcd\n"
            + Page.of("docs/restore/runbook.md").steps().stream()
                .filter(step -> step.heading().equals(heading) && step.machine() == 1)
                .map(Page.Step::command)
                .collect(Collectors.joining("\n")));
  }
}
