package io.fireweed.archive.capture;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.host.Room;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// How the histories of a catalog end, also those that no head names any more.
record Ends(Catalog catalog, Workspace workspace) {
  private static final String ENDED = "ended-";

  /// Keeps the last head of a history: it is read without an identity, and knows more than rows.
  void keep(Head last) throws IOException {
    workspace.keep(
        ENDED + last.history(), last.label(last.written(), "").encode(catalog.repository().keys()));
  }

  /// {@return the head of a folder, or the last one that this machine had of it}
  Optional<Head> findHead(Folder folder) throws IOException {
    if (folder.head().isPresent() || folder.record().isEmpty()) {
      return folder.head();
    }
    try {
      return workspace
          .find(ENDED + folder.history())
          .map(
              bytes ->
                  Head.of(Label.decode(bytes, Head.NAME, catalog.repository().keys(), Head.NAME)))
          .filter(
              head -> folder.findNewest().filter(name -> name.to() > head.revision()).isEmpty());
    } catch (CorruptException | RefusedException otherKeys) {
      return Optional.empty();
    }
  }

  /// {@return its last saved revision, if a head or an object that can be read tells of it}
  Optional<Position> findPosition(Folder folder) throws IOException {
    Optional<Head> head = findHead(folder);
    Optional<ObjectName> last = findLastRows(folder);
    return head.isPresent() || last.isEmpty()
        ? head.map(Head::position)
        : catalog.findLabel(folder, last.get()).map(Position::of);
  }

  /// {@return whether a snapshot has the rows of a folder's newest object; nothing if none tell}
  ///
  /// By its last revision; if a compaction took that, by the rows that it has left.
  Optional<Boolean> isIn(Folder folder, TakenSnapshot taken) throws IOException {
    Optional<ObjectName> last = findLastRows(folder).filter(name -> name.to() <= taken.revision());
    Optional<Label> label =
        last.isPresent() ? catalog.findLabel(folder, last.get()) : Optional.empty();
    if (label.isEmpty()) {
      return Optional.empty();
    }
    ObjectName name = last.orElseThrow();
    Optional<Boolean> hasTip =
        taken.tip(catalog.repository().keys(), name.to()).hasRowsOf(Position.of(label.get()));
    long from = name.kind() == ObjectKind.BASE ? 0 : name.from();
    if (hasTip.isPresent()
        || !taken.ledger().holdsAnyOf(from, name.to())
        || (name.kind() == ObjectKind.BASE
            && !Room.fits(workspace.scratch(), label.get().number("bytes")))) {
      return hasTip;
    }
    try (RowLedger saved = new RowLedger();
        OpenObject object = catalog.repository().open(folder.path(), name)) {
      if (name.kind() == ObjectKind.BASE) {
        readBase(object, saved);
      } else {
        new SegmentReader(object, catalog.repository().keys()).finish(saved::add);
      }
      return Optional.of(saved.hasSurvivorsOf(taken.ledger(), from, name.to()));
    } catch (CorruptException | NotFoundException | RefusedException unread) {
      return Optional.empty();
    }
  }

  private void readBase(OpenObject base, RowLedger into) throws IOException {
    Path file = workspace.scratch().resolve("ended.db");
    try {
      Files.copy(base, file);
      base.finish();
      try (SnapshotImage image = SnapshotImage.open(workspace.disk(), file);
          ReadTx tx = image.db().read()) {
        into.addAll(tx);
      }
    } finally {
      workspace.disk().delete(file);
    }
  }

  private static Optional<ObjectName> findLastRows(Folder folder) {
    return folder.online().data().reversed().stream()
        .filter(name -> name.kind() == ObjectKind.BASE || name.from() < name.to())
        .findFirst();
  }
}
