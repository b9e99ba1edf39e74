package io.fireweed.recovery.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.host.MountTable;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Which mounts of a container are disks of its machine.
@Tag("recovery")
class MountsTest {
  private static final MountTable POD =
      new MountTable(
          """
          1 0 0:50 / / ro - overlay overlay rw
          2 1 8:1 /srv/etcd /srv/etcd ro - ext4 /dev/sda1 rw
          3 1 8:1 /var/lib /var/lib ro - ext4 /dev/sda1 rw
          4 3 8:17 /@etcd /var/lib/etcd rw - btrfs /dev/sdb1 rw
          5 1 8:33 / /the\\040log ro - xfs /dev/sdc1 rw
          """);

  @Test
  void aDirectoryThatIsOnlyAVolumeIsNoDisk() {
    assertThat(Mounts.withoutVolumes(List.of("/srv/etcd", "/var/lib"), POD)).isEmpty();
  }

  @Test
  void aWholeFileSystemAndAMountWithinAVolumeAreDisks() {
    assertThat(Mounts.withoutVolumes(List.of("/var/lib/etcd", "/the log"), POD)).hasSize(2);
  }
}
