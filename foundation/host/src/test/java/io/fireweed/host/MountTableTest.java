package io.fireweed.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// On which device a path is.
@Tag("formats")
class MountTableTest {
  private static final MountTable MACHINE =
      new MountTable(
          """
          21 20 0:21 / /dev/shm rw - tmpfs tmpfs rw
          20 1 8:1 / / rw shared:1 - ext4 /dev/root rw
          22 20 8:1 /srv /bound\\040here rw shared:1 master:2 - ext4 /dev/sda1 rw
          23 20 8:17 / /mnt/disk rw - xfs /dev/sdb1 rw
          24 20 0:30 /@a /volumes/a rw - btrfs /dev/sdc1 rw
          25 20 0:31 /@b /volumes/b rw - btrfs /dev/sdc1 rw
          26 20 0:32 / /tank/a rw - zfs tank/a rw
          27 20 0:33 / /tank/b rw - zfs tank/b rw
          28 20 0:34 / /share rw - nfs4 nas:/backups rw
          29 20 8:49 / /san rw - gfs2 /dev/sdd1 rw
          30 20 0:35 / /image rw - overlay overlay rw
          31 20 0:36 / /remote rw - fuse /dev/fuse rw
          32 20 8:65 / /hidden/disk rw - ext4 /dev/sde1 rw
          33 20 8:1 /x /hidden rw - ext4 /dev/sda1 rw
          35 34 8:17 / /auto rw - xfs /dev/sdb1 rw
          34 20 0:37 / /auto rw - autofs systemd-1 rw
          """);

  @ParameterizedTest
  @CsvSource({
    "/var/lib/etcd, /mnt/backup, true",
    "/var/lib/etcd, /bound here/backups, true",
    "/var/lib/etcd, /mnt/disk, false",
    "/var/lib/etcd, /mnt/disk2, true",
    "/var/lib/etcd, /hidden/disk, true",
    "/volumes/a, /volumes/b, true",
    "/tank/a, /tank/b, true",
    "/mnt/disk/etcd, /auto/backups, true"
  })
  void theSourcesOfTheMountsAreCompared(String one, String other, boolean isSame) {
    MountTable.Device device = MACHINE.findDevice(Path.of(one)).orElseThrow();

    assertThat(MACHINE.findDevice(Path.of(other)).map(device::isSameAs)).contains(isSame);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/dev/shm/a", "/share/a", "/san/a", "/image/a", "/remote/a"})
  void memorySharesAndOverlaysHaveNoDevice(String path) {
    assertThat(MACHINE.findDevice(Path.of(path))).isEmpty();
  }

  @Test
  void aTableThatLacksTheMountKnowsNoDevice() {
    assertThat(new MountTable("").findDevice(Path.of("/a"))).isEmpty();
    assertThat(new MountTable("1 0 8:1 / / rw").findDevice(Path.of("/a"))).isEmpty();
  }
}
