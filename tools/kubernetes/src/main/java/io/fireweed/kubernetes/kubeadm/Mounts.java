package io.fireweed.kubernetes.kubeadm;

import io.fireweed.format.disk.MountInfo;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// Translates paths between the mounts of two processes. Every user may read a process's mounts,
/// unlike its files.
final class Mounts {
  /// A path within the file system of a device.
  private record Place(String device, Path path) {}

  private final MountInfo info;

  /// @param table the text of `/proc/PID/mountinfo`
  Mounts(String table) {
    this.info = MountInfo.parse(table);
  }

  /// {@return the path at which the other mounts show what these show at a path} A file of a
  /// container's image has none, because it is gone with the container.
  Optional<Path> findIn(Mounts others, Path path) {
    Optional<Place> place = findPlace(path);
    if (place.equals(others.findPlace(path))) {
      return Optional.of(path);
    }
    return info.findHolder(path)
        .filter(mount -> !mount.point().equals("/"))
        .flatMap(_ -> place)
        .flatMap(wanted -> others.pathsOf(wanted).findFirst());
  }

  /// A folder that is mounted again has its usual name there, as `/var` has on an immutable system.
  /// But the mounts that the kubelet makes for a pod are gone with that pod.
  private Stream<Path> pathsOf(Place place) {
    return info.mounts().stream()
        .filter(mount -> place.path().startsWith(mount.root()))
        .filter(mount -> !mount.point().contains("/volume-subpaths/"))
        .sorted(Comparator.comparingInt(mount -> -Path.of(mount.root()).getNameCount()))
        .map(mount -> moved(place.path(), mount.root(), mount.point()))
        .filter(path -> findPlace(path).equals(Optional.of(place)));
  }

  private Optional<Place> findPlace(Path path) {
    return info.findHolder(path)
        .map(mount -> new Place(mount.number(), moved(path, mount.point(), mount.root())));
  }

  private static Path moved(Path path, String from, String to) {
    return Path.of(to).resolve(Path.of(from).relativize(path));
  }
}
