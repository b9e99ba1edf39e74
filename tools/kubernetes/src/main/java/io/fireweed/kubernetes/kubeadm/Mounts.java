package io.fireweed.kubernetes.kubeadm;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The mounts that a process sees. Every user may read them, unlike the files of that process.
///
/// Source: proc_pid_mountinfo(5).
final class Mounts {
  private static final Path ROOT = Path.of("/");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /// A path within the file system of a device.
  private record Place(String device, Path path) {}

  private record Mount(Place source, Path point) {}

  private final List<Mount> mounts;

  /// @param table the text of `/proc/PID/mountinfo`
  Mounts(String table) {
    this.mounts =
        table
            .lines()
            .map(line -> line.split(" "))
            .filter(fields -> fields.length > 4)
            .map(fields -> new Mount(new Place(fields[2], path(fields[3])), path(fields[4])))
            .toList();
  }

  /// {@return the path at which the other mounts show what these show at a path} A file of a
  /// container's image has none, because it is gone with the container.
  Optional<Path> findIn(Mounts others, Path path) {
    Optional<Place> place = findPlace(path);
    if (place.equals(others.findPlace(path))) {
      return Optional.of(path);
    }
    return findMount(path)
        .filter(mount -> !mount.point().equals(ROOT))
        .flatMap(_ -> place)
        .flatMap(wanted -> others.pathsOf(wanted).findFirst());
  }

  /// A folder that is mounted again has its usual name there, as `/var` has on an immutable system.
  /// But the mounts that the kubelet makes for a pod are gone with that pod.
  private Stream<Path> pathsOf(Place place) {
    return mounts.stream()
        .filter(mount -> place.path().startsWith(mount.source().path()))
        .filter(mount -> !mount.point().toString().contains("/volume-subpaths/"))
        .sorted(Comparator.comparingInt(mount -> -mount.source().path().getNameCount()))
        .map(mount -> mount.point().resolve(mount.source().path().relativize(place.path())))
        .filter(path -> findPlace(path).equals(Optional.of(place)));
  }

  private Optional<Place> findPlace(Path path) {
    return findMount(path)
        .map(
            mount ->
                new Place(
                    mount.source().device(),
                    mount.source().path().resolve(mount.point().relativize(path))));
  }

  /// Of two mounts at one point, the later one is on top.
  private Optional<Mount> findMount(Path path) {
    return mounts.reversed().stream()
        .filter(mount -> path.startsWith(mount.point()))
        .max(Comparator.comparingInt(mount -> mount.point().getNameCount()));
  }

  /// The kernel marks a mounted file that has been replaced since.
  private static Path path(String field) {
    return Path.of(
        ESCAPE
            .matcher(field.replaceFirst("//deleted$", ""))
            .replaceAll(
                code ->
                    Matcher.quoteReplacement(
                        Character.toString(Integer.parseInt(code.group(1), 8)))));
  }
}
