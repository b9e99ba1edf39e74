package io.fireweed.host;

import io.fireweed.format.disk.MountInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The mounts that a process sees. Unlike device numbers, this table also shows bind mounts.
public final class MountTable {
  private static final Path ROOT = Path.of("/");

  private static final Pattern SHARE =
      Pattern.compile(
          "nfs.*|cifs|smb.*|ceph|fuse.*|glusterfs|lustre|gpfs|gfs2|ocfs2|afs|9p|virtiofs|beegfs|vboxsf");

  /// By mount point, the folder of the mounted file system that appears there.
  private final Map<String, String> sources = new HashMap<>();

  private final MountInfo info;

  /// What a file system of this machine is stored on.
  ///
  /// @param source a block device, or a pool of ZFS
  /// @param number `major:minor` of the file system
  public record Device(String source, String number) {
    /// One device may be mounted under two names, and one source may have file systems with several
    /// numbers.
    public boolean isSameAs(Device other) {
      return source.equals(other.source) || number.equals(other.number);
    }
  }

  /// @param mountInfo in the form of `/proc/self/mountinfo`
  public MountTable(String mountInfo) {
    info = MountInfo.parse(mountInfo);
    info.mounts().forEach(mount -> sources.put(mount.point(), mount.root()));
  }

  /// {@return whether other machines may have mounted a file system of that type too}
  public static boolean isShare(String type) {
    return SHARE.matcher(type).matches();
  }

  /// {@return that of this process, which is empty without `/proc`}
  public static MountTable read() throws IOException {
    Path table = Path.of("/proc/self/mountinfo");
    return new MountTable(
        Files.isReadable(table)
            ? new String(Files.readAllBytes(table), StandardCharsets.UTF_8)
            : "");
  }

  public boolean isMountPoint(Path real) {
    return sources.containsKey(real.toString());
  }

  /// {@return whether a whole file system is mounted there, and not just one of its folders}
  public boolean isWholeDisk(Path real) {
    return "/".equals(sources.get(real.toString()));
  }

  /// {@return whether no mount but the root holds a path} In a container, such a path belongs to
  /// the image, and says nothing about the machine.
  public boolean isOnRoot(Path real) {
    return Stream.iterate(real, Objects::nonNull, Path::getParent)
        .noneMatch(above -> !above.equals(ROOT) && isMountPoint(above));
  }

  /// {@return the device that holds a path; nothing for an overlay, a share or memory}
  public Optional<Device> findDevice(Path real) {
    return info.findHolder(real)
        .filter(mount -> !isShare(mount.type()))
        .flatMap(MountTable::deviceOf);
  }

  private static Optional<Device> deviceOf(MountInfo.Mount mount) {
    return mount.type().equals("zfs")
        ? Optional.of(new Device(mount.source().replaceFirst("/.*", ""), mount.number()))
        : Optional.of(new Device(mount.source(), mount.number()))
            .filter(_ -> mount.source().startsWith("/dev/"));
  }

  /// {@return the real path of a file, or else of the nearest folder above it that exists}
  public static Path nearestReal(Path path) throws IOException {
    Path known = path.toAbsolutePath();
    while (known.getParent() != null && !Files.exists(known)) {
      known = known.getParent();
    }
    return known.toRealPath();
  }
}
