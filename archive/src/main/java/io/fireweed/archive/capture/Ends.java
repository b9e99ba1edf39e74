package io.fireweed.archive.capture;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Survivors;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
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
    Optional<ObjectName> last = Survivors.findLastRows(folder);
    return head.isPresent() || last.isEmpty()
        ? head.map(Head::position)
        : catalog.findLabel(folder, last.get()).map(Position::of);
  }

  /// {@return whether a snapshot has the rows of a folder's newest object; nothing if none tell}
  ///
  /// By its last revision; if a compaction took that, by the rows that it has left.
  Optional<Boolean> isIn(Folder folder, TakenSnapshot taken) throws IOException {
    Optional<ObjectName> last =
        Survivors.findLastRows(folder).filter(name -> name.to() <= taken.revision());
    Optional<Label> label =
        last.isPresent() ? catalog.findLabel(folder, last.get()) : Optional.empty();
    if (label.isEmpty()) {
      return Optional.empty();
    }
    ObjectName name = last.orElseThrow();
    Optional<Boolean> hasTip =
        taken.tip(catalog.repository().keys(), name.to()).hasRowsOf(Position.of(label.get()));
    if (hasTip.isPresent()) {
      return hasTip;
    }
    Survivors survivors =
        new Survivors(catalog, workspace.disk(), workspace.scratch().resolve("ended.db"));
    // Older objects can refute, but a cluster that has parted since has their rows too.
    boolean isNewest =
        taken.ledger().holdsAnyOf(name.kind() == ObjectKind.BASE ? 0 : name.from(), name.to());
    return survivors.areOf(folder, taken.ledger()).filter(isSame -> isNewest || !isSame);
  }
}
