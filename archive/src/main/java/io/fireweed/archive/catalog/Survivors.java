package io.fireweed.archive.catalog;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.host.Room;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Compares a cluster with a folder that ended before its compaction, by the old rows that still
/// live in it.
///
/// @param file where a base may be unpacked for a while
public record Survivors(Catalog catalog, Disk disk, Path file) {
  /// {@return the newest object of a folder that has rows}
  public static Optional<ObjectName> findLastRows(Folder folder) {
    return folder.online().data().reversed().stream()
        .filter(name -> name.kind() == ObjectKind.BASE || name.from() < name.to())
        .findFirst();
  }

  /// {@return whether the old rows of a cluster are those of a folder; nothing if none tell}
  ///
  /// The newest object that has one of them tells, back to the newest base.
  public Optional<Boolean> areOf(Folder folder, RowLedger later) throws IOException {
    for (ObjectName name : folder.online().data().reversed()) {
      Optional<Boolean> verdict = areOf(folder, name, later);
      if (verdict.isPresent() || name.kind() == ObjectKind.BASE) {
        return verdict;
      }
    }
    return Optional.empty();
  }

  /// {@return the same by one base or segment}
  public Optional<Boolean> areOf(Folder folder, ObjectName name, RowLedger later)
      throws IOException {
    long from = name.kind() == ObjectKind.BASE ? 0 : name.from();
    // Rows that live in a ledger which ends earlier need not have survived.
    Optional<Label> label =
        later.holdsAnyOf(from, name.to()) && later.holdsAnyOf(name.to() - 1, Long.MAX_VALUE)
            ? catalog.findLabel(folder, name)
            : Optional.empty();
    if (label.isEmpty()
        || (name.kind() == ObjectKind.BASE
            && !Room.fits(file.resolveSibling(""), label.get().number("bytes")))) {
      return Optional.empty();
    }
    try (RowLedger saved = new RowLedger();
        OpenObject object = catalog.repository().open(folder.path(), name)) {
      if (name.kind() == ObjectKind.BASE) {
        readBase(object, saved);
      } else {
        new SegmentReader(object, catalog.repository().keys()).finish(saved::add);
      }
      return Optional.of(saved.hasSurvivorsOf(later, from, name.to()));
    } catch (CorruptException | NotFoundException | RefusedException unread) {
      return Optional.empty();
    }
  }

  private void readBase(OpenObject base, RowLedger into) throws IOException {
    try {
      Files.copy(base, file);
      base.finish();
      try (SnapshotImage image = SnapshotImage.open(disk, file);
          ReadTx tx = image.db().read()) {
        into.addAll(tx);
      }
    } finally {
      disk.delete(file);
    }
  }
}
