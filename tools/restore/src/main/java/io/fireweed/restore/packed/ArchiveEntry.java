package io.fireweed.restore.packed;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A file in a tar or zip archive.
///
/// @param index its place among the entries, because a name may occur twice
/// @param isDb whether it begins as a db does
record ArchiveEntry(int index, String name, long sizeBytes, boolean isDb) {
  static final int ENTRIES_MAX = 100_000;
  private static final int SECTOR_BYTES = 512;

  /// {@return the db that an archive without a [PackedMember] stands for}
  ///
  /// @param form of the archive itself, whatever it is packed with
  /// @throws UnsupportedException if there is no db, or if several could be meant
  static ArchiveEntry choose(Path path, Packing form, List<ArchiveEntry> files) {
    List<ArchiveEntry> meant =
        Stream.<Predicate<ArchiveEntry>>of(ArchiveEntry::isSnapshot, _ -> true)
            .map(kind -> files.stream().filter(ArchiveEntry::isDb).filter(kind).toList())
            .filter(dbs -> !dbs.isEmpty())
            .findFirst()
            .orElse(List.of());
    if (meant.size() == 1) {
      return meant.getFirst();
    }
    throw new UnsupportedException(
        meant.isEmpty()
            ? "%s: this %s archive holds no snapshot among its %s"
                .formatted(path, form.word(), Humanize.count(files.size(), "file"))
            : "%s: the %s archive must hold one snapshot, but has %s files that are one: %s"
                .formatted(
                    path,
                    form.word(),
                    meant.size(),
                    ListText.ofFirst(meant.stream().map(db -> shown(db.name)).toList())),
        "unpack it and name what you mean: " + form.unpacking(path));
  }

  /// {@return whether it is a db with a SHA-256, and not that of a member}
  boolean isSnapshot() {
    return isDb
        && sizeBytes % SECTOR_BYTES == Sha256Trailer.LENGTH
        && PackedMember.findFolder(this).isEmpty();
  }

  static String shown(String name) {
    return Printable.text(Bytes.ofUtf8(name));
  }
}
