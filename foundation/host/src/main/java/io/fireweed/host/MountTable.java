package io.fireweed.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The mounts that a process sees. Unlike device numbers, this table also shows bind mounts.
public final class MountTable {
  private static final Path ROOT = Path.of("/");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /// By mount point, the folder of the mounted file system that appears there.
  private final Map<String, String> sources = new HashMap<>();

  /// @param mountInfo in the form of `/proc/self/mountinfo`
  public MountTable(String mountInfo) {
    mountInfo
        .lines()
        .map(line -> line.split(" "))
        .filter(fields -> fields.length > 4)
        .forEach(fields -> sources.put(unescaped(fields[4]), fields[3]));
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
