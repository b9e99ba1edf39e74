package io.fireweed.it.machines;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What other tests rely on in these machines.
@Tag("rollout")
@Tag("release")
class MachineRoomIT {
  @Test
  void aServiceServesAnotherMachineAndSurvivesAPowerCutButNotALostDisk(@TempDir Path folder) {
    try (MachineRoom room = new MachineRoom(folder)) {
      SystemdMachine m1 = room.machine(1);
      SystemdMachine m2 = room.machine(2);
      m1.start();
      m2.start();
      m1.run(
          """
          printf 'ETCD_%s_CLIENT_URLS=http://10.0.0.1:2379\\n' LISTEN ADVERTISE >/etc/default/etcd
          apt-get update
          apt-get install -y -o Dpkg::Options::=--force-confold etcd-server
          """);

      m1.cutPower();
      m1.start();
      assertThat(m2.await("curl -sf http://m1:2379/health")).contains("true");

      String id = m1.run("cat /etc/machine-id");
      m1.destroy();
      m1.start();
      assertThat(m1.run("test ! -e /var/lib/etcd; cat /etc/machine-id")).isNotEqualTo(id);
      assertThat(m1.run("findmnt -no OPTIONS /proc/sys")).startsWith("ro,");
    }
  }
}
