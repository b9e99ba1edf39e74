package io.fireweed.restore.packed;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A file in a tar or zip archive.
///
/// @param index its place among the entries, because a name may occur twice
/// @param isDb whether it begins as a db does
record ArchiveEntry(int index, String name, long sizeBytes, boolean isDb) {
  static final int ENTRIES_MAX = 100_000;
  private static final int SECTOR_BYTES = 512;

  /// {@return the entry that an archive stands for} A snapshot comes before the db of a data
  /// directory, because kubespray puts a backup of the v2 API beside its snapshot.
  ///
  /// @param form of the archive itself, whatever it is packed with
  /// @throws UnsupportedException if there is no db, or if several could be meant
  static ArchiveEntry choose(Path path, Packing form, List<ArchiveEntry> files) {
    List<ArchiveEntry> meant =
        Stream.<Predicate<ArchiveEntry>>of(
                ArchiveEntry::hasDigest, ArchiveEntry::isOfMember, _ -> true)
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
                    ListText.ofFirst(meant.stream().map(ArchiveEntry::shownName).toList())),
        "unpack it and name what you mean: " + form.unpacking(path));
  }

  /// {@return a warning if this is the db of a data directory, whose log is not read}
  Optional<String> findCaveat(Path path, Packing form) {
    return Optional.of(
            "only %s is read from the archive, and the log of that member may hold later writes; to get them, unpack the archive and name the data directory: %s"
                .formatted(shownName(), form.unpacking(path)))
        .filter(_ -> isOfMember());
  }

  private boolean hasDigest() {
    return sizeBytes % SECTOR_BYTES == Sha256Trailer.LENGTH;
  }

  private boolean isOfMember() {
    return ("/" + name).endsWith("/snap/db");
  }

  private String shownName() {
    return Printable.text(Bytes.ofUtf8(name));
  }
}
