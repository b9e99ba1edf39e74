package io.fireweed.recovery.control;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// The file that allows the script `run-etcd` to run a pod's etcd. The file is on the pod's volume,
/// so that an intact member can restart without Fireweed and without the repository.
///
/// ```
/// fireweed permit 1
/// cluster 2
/// member 1
/// wal-metadata 08011002
/// ```
///
/// The script compares `wal-metadata` with the beginning of the log. A permit to found a cluster
/// has the fields `token` and `founder` instead, and is valid only while there is no log.
public record StartPermit(Disk disk, MemberDir place) {
  private static final String FIRST_LINE = "fireweed permit 1\n";

  private Path file() {
    return place.dataDir().resolve(".fireweed-permit");
  }

  public boolean exists() throws IOException {
    return disk.exists(file());
  }

  public boolean isFor(WalMetadata member) throws IOException {
    Bytes wanted = textFor(member);
    try (InputStream in = Files.newInputStream(file())) {
      return Bytes.of(in.readNBytes(wanted.length() + 1)).equals(wanted);
    } catch (NoSuchFileException none) {
      return false;
    }
  }

  public void grant(WalMetadata member) throws IOException {
    DiskDirectories.overwrite(disk, file(), textFor(member));
  }

  /// Lets etcd start on a blank volume, as the only member of a new cluster.
  public void grantFounding(Settings.Pod founder, String token) throws IOException {
    DiskDirectories.overwrite(
        disk, file(), Bytes.ofUtf8(FIRST_LINE + "token " + token + "\nfounder " + founder + "\n"));
  }

  /// Deletes the permit durably. The script then stops etcd.
  public void revoke() throws IOException {
    if (disk.exists(place.dataDir())) {
      disk.delete(file());
      disk.forceDirectory(place.dataDir());
    }
  }

  /// {@return whether the script runs etcd, or has read the permit and is about to}
  boolean isInUse() throws IOException {
    return disk.exists(place.dataDir().resolve(".fireweed-running"));
  }

  private static Bytes textFor(WalMetadata member) {
    return Bytes.ofUtf8(
        FIRST_LINE
            + "cluster %x\nmember %x\nwal-metadata %s\n"
                .formatted(member.clusterId(), member.nodeId(), member.encode().toHex()));
  }
}
