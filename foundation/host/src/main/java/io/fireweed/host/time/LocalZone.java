package io.fireweed.host.time;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.Optional;

/// The time zone of this process, as the C library and `date` take it from `TZ`.
///
/// Java reads `GMT+3` as east of Greenwich, where POSIX means west, and knows no rules such as
/// `CET-1CEST,M3.5.0,M10.5.0/3`.
public final class LocalZone {
  private static final Path ZONES = Path.of("/usr/share/zoneinfo");
  private static final int MAX_FILE_BYTES = 1 << 20;

  private LocalZone() {}

  public static ZoneRules rules() {
    String setting = System.getenv("TZ");
    return setting == null ? ZoneId.systemDefault().getRules() : rules(setting);
  }

  /// {@return what a value of `TZ` means} One that means nothing is UTC.
  static ZoneRules rules(String setting) {
    String name = setting.replaceFirst("^:", "");
    return findNamed(name)
        .or(() -> findInFile(name))
        .or(() -> PosixZone.find(name))
        .orElse(ZoneOffset.UTC.getRules());
  }

  private static Optional<ZoneRules> findNamed(String name) {
    return Optional.of(name.replaceFirst("^(.*/zoneinfo/)?(posix/)?", ""))
        .filter(ZoneId.getAvailableZoneIds()::contains)
        .map(id -> ZoneId.of(id).getRules());
  }

  /// A file of the zone database is a link to a name, or ends with a line that has today's rule.
  private static Optional<ZoneRules> findInFile(String name) {
    try {
      Path file = ZONES.resolve(name).toRealPath();
      Optional<ZoneRules> named = findNamed(file.toString());
      if (named.isPresent() || !Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
        return named;
      }
      String content = Files.readString(file, StandardCharsets.ISO_8859_1).stripTrailing();
      return PosixZone.find(content.substring(content.lastIndexOf('\n') + 1));
    } catch (IOException | InvalidPathException none) {
      return Optional.empty();
    }
  }
}
