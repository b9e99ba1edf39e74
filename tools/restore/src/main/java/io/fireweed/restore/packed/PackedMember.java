package io.fireweed.restore.packed;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.text.ListText;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The files of one member in an archive, whatever the folder above `snap` and `wal` is called.
///
/// @param files in the order of the archive
record PackedMember(List<File> files) {
  private static final Pattern DB = Pattern.compile("(.*/)?snap/(db|\\p{XDigit}{16}\\.snap\\.db)");

  /// Only these names become paths on this machine, so nothing is written outside its folder.
  private static final Pattern OWN =
      Pattern.compile(
          "snap/(db|\\p{XDigit}{16}(\\.snap\\.db|-\\p{XDigit}{16}\\.snap(\\.broken)?))"
              + "|wal/\\p{XDigit}{16}-\\p{XDigit}{16}\\.wal(\\.broken)?|"
              + Pattern.quote(MemberDir.DURABLE_MARK));

  /// @param name its path below `member`
  record File(String name, ArchiveEntry entry) {}

  PackedMember {
    files = List.copyOf(files);
  }

  /// {@return the member that an archive stands for} A snapshot comes before a member, because
  /// kubespray puts a backup of the v2 API beside its snapshot.
  ///
  /// @param form of the archive itself, whatever it is packed with
  /// @throws UnsupportedException if it holds several members
  static Optional<PackedMember> find(Path path, Packing form, List<ArchiveEntry> entries) {
    List<String> folders =
        entries.stream().flatMap(entry -> findFolder(entry).stream()).distinct().toList();
    if (folders.isEmpty() || entries.stream().anyMatch(ArchiveEntry::isSnapshot)) {
      return Optional.empty();
    }
    if (folders.size() > 1) {
      throw new UnsupportedException(
          "%s: the %s archive must hold one data directory, but has %d: %s"
              .formatted(
                  path,
                  form.word(),
                  folders.size(),
                  ListText.ofFirst(folders.stream().map(ArchiveEntry::shown).toList())),
          "unpack it and name what you mean: " + form.unpacking(path));
    }
    String folder = folders.getFirst();
    // Of two entries with one name, the later one counts, as it does for tar itself.
    Map<String, File> byName = new HashMap<>();
    for (ArchiveEntry entry : entries) {
      String name = entry.name().startsWith(folder) ? entry.name().substring(folder.length()) : "";
      if (OWN.matcher(name).matches()) {
        byName.put(name, new File(name, entry));
      }
    }
    return Optional.of(
        new PackedMember(
            byName.values().stream()
                .sorted(Comparator.comparingInt(file -> file.entry().index()))
                .toList()));
  }

  /// {@return the folder above `snap`, with its final `/`, if an entry is named as a member's db}
  static Optional<String> findFolder(ArchiveEntry entry) {
    Matcher db = DB.matcher(entry.name());
    return db.matches()
        ? Optional.of(Optional.ofNullable(db.group(1)).orElse(""))
        : Optional.empty();
  }

  long sizeBytes() {
    return files.stream().mapToLong(file -> file.entry().sizeBytes()).sum();
  }
}
