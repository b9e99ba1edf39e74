package io.fireweed.recovery.settings;

import io.fireweed.host.MountTable;
import io.fireweed.recovery.process.EtcdFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The disks that this machine is meant to mount.
///
/// Source: fstab(5); mount(8) for the variable `LIBMOUNT_FSTAB`.
///
/// @param points the mount points, as the file spells them, without a slash at the end
record Fstab(Path file, Set<String> points) {
  /// A file that is absent or cannot be read lists no disk.
  static Fstab read(Map<String, String> environment) {
    Path file = Path.of(environment.getOrDefault("LIBMOUNT_FSTAB", "/etc/fstab"));
    return new Fstab(
        file,
        EtcdFlags.text(file)
            .lines()
            .map(line -> List.of(line.strip().split("\\s+")))
            .filter(fields -> fields.size() > 2 && !fields.getFirst().startsWith("#"))
            .filter(fields -> !fields.get(2).equals("tmpfs"))
            .map(fields -> fields.get(1).replace("\\040", " ").replaceFirst("/+$", ""))
            .collect(Collectors.toUnmodifiableSet()));
  }

  /// {@return a listed mount point at or above a directory, at which nothing is mounted}
  Optional<Path> findUnmounted(Path directory, MountTable mounted) throws IOException {
    // The file may name the directory as the configuration does, or name the target of a link.
    for (Path start :
        List.of(directory.toAbsolutePath().normalize(), MountTable.nearestReal(directory))) {
      for (Path at = start; at.getParent() != null; at = at.getParent()) {
        if (points.contains(at.toString())
            && !(Files.exists(at) && mounted.isMountPoint(at.toRealPath()))) {
          return Optional.of(at);
        }
      }
    }
    return Optional.empty();
  }
}
