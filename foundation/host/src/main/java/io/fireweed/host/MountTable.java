package io.fireweed.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The mounts that a process sees. Unlike device numbers, this table also shows bind mounts.
public final class MountTable {
  private static final Path ROOT = Path.of("/");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private static final Pattern SHARE =
      Pattern.compile(
          "nfs.*|cifs|smb.*|ceph|fuse.*|glusterfs|lustre|gpfs|gfs2|ocfs2|afs|9p|virtiofs|beegfs|vboxsf");

  /// By mount point, the folder of the mounted file system that appears there.
  private final Map<String, String> sources = new HashMap<>();

  private final List<Mount> mounts = new ArrayList<>();

  private record Mount(String id, String parent, String point, Optional<Device> device) {}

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
    for (String line : mountInfo.lines().toList()) {
      List<String> fields = List.of(line.split(" "));
      if (fields.size() > 4) {
        String point = unescaped(fields.get(4));
        sources.put(point, fields.get(3));
        mounts.add(new Mount(fields.get(0), fields.get(1), point, deviceIn(fields)));
      }
    }
  }

  /// The type and the source follow a dash.
  private static Optional<Device> deviceIn(List<String> fields) {
    int dash = fields.indexOf("-");
    if (dash < 0 || dash + 2 >= fields.size() || isShare(fields.get(dash + 1))) {
      return Optional.empty();
    }
    String source = unescaped(fields.get(dash + 2));
    return fields.get(dash + 1).equals("zfs")
        ? Optional.of(new Device(source.replaceFirst("/.*", ""), fields.get(2)))
        : Optional.of(new Device(source, fields.get(2))).filter(_ -> source.startsWith("/dev/"));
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
  ///
  /// The table also lists mounts that a later one hides, in any order. So the path is followed as
  /// the kernel does, from each mount to the first one within it.
  public Optional<Device> findDevice(Path real) {
    String path = real + "/";
    List<Mount> above =
        mounts.stream()
            .filter(one -> one.point().equals("/") || path.startsWith(one.point() + "/"))
            .sorted(Comparator.comparingInt(one -> one.point().length()))
            .toList();
    Optional<Mount> first =
        above.stream()
            .filter(one -> above.stream().noneMatch(other -> isWithin(one, other)))
            .findFirst();
    return Stream.iterate(
            first,
            Optional::isPresent,
            at -> above.stream().filter(one -> isWithin(one, at.orElseThrow())).findFirst())
        .limit(above.size())
        .flatMap(Optional::stream)
        .reduce((_, inner) -> inner)
        .flatMap(Mount::device);
  }

  private static boolean isWithin(Mount inner, Mount outer) {
    return inner.parent().equals(outer.id()) && !inner.id().equals(outer.id());
  }

  /// {@return the real path of a file, or else of the nearest folder above it that exists}
  public static Path nearestReal(Path path) throws IOException {
    Path known = path.toAbsolutePath();
    while (known.getParent() != null && !Files.exists(known)) {
      known = known.getParent();
    }
    return known.toRealPath();
  }

  private static String unescaped(String field) {
    return ESCAPE
        .matcher(field)
        .replaceAll(
            code ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }
}
