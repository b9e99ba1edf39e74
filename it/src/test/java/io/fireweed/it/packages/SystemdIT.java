package io.fireweed.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.Slow;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Both packages under a systemd that runs, with the units' sandboxes in force.
@Slow
class SystemdIT {
  private static final String READ = "etcdctl get greeting --print-value-only";

  @TempDir Path folder;

  @Test
  void theTimerSavesAndTheUnitsBringBackAWipedDisk(@TempDir Path scratch) throws IOException {
    assumeTrue(BuiltPackages.has("linux.uml"), "needs user-mode-linux");
    BuiltPackages packages = BuiltPackages.assume(scratch);
    try (BootedDebian machine = new BootedDebian(packages.root(), packages.folder(), folder)) {
      machine.run("apt-get update\n" + InstallPage.SERVER.commands());
      assertThat(machine.run("cat /proc/$(systemctl show --value -p MainPID etcd)/status"))
          .contains("NoNewPrivs:\t1", "Seccomp:\t2");
      machine.run(
          """
          # Programs start many times slower under this kernel.
          mkdir /etc/systemd/system/fireweed-guard.service.d
          printf '[Service]\\nTimeoutStartSec=20min' >/etc/systemd/system/fireweed-guard.service.d/slow.conf
          sed -i -E 's/^#(repository|cluster|  name|  endpoints|member)/\\1/' /etc/fireweed/fireweed.yaml
          fireweed init --output /srv/recovery-kit.txt
          systemctl enable fireweed-backup.timer
          sync
          etcdctl put greeting hello
          """);

      machine.cutPower();
      assertThat(machine.run("systemctl start etcd; " + READ)).isEqualTo("hello");
      machine.run(
          """
          until journalctl -u fireweed-backup | grep -q 'saved up to revision 2'; do sleep 2; done
          systemctl stop fireweed-backup.timer
          fireweed points /mnt/backup/etcd --max-age 1h
          """);

      machine.run(
          """
          systemctl stop etcd
          mv /var/lib/etcd/default /var/lib/etcd/old
          systemctl start fireweed-recover
          """);
      assertThat(machine.run(READ)).isEqualTo("hello");

      machine.run("systemctl stop etcd; cd /var/lib/etcd; mv default new; mv old default");
      assertThat(machine.run("! systemctl start etcd && journalctl -u fireweed-guard"))
          .contains("has replaced");
      machine.run("systemctl mask fireweed-guard; systemctl start etcd");
    }
  }
}
