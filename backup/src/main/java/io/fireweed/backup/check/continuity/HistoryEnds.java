package io.fireweed.backup.check.continuity;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.catalog.TickRun;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.LastWrites;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Finds the last saved state of each history in a catalog, even if its head was replaced.
///
/// For a history without a head, the copy in the work directory is used, and otherwise the newest
/// object that can be decrypted.
public record HistoryEnds(Catalog catalog, Workspace workspace) {
  private static final String ENDED = "ended-";

  /// Keeps the last head of a history: it is read without an identity, and knows more than rows.
  public void keep(Head last) throws IOException {
    workspace.keep(
        ENDED + last.history(), last.label(last.written(), "").encode(catalog.repository().keys()));
  }

  /// {@return the head of a folder, or the last one that this machine had of it}
  public Optional<Head> findHead(Folder folder) throws IOException {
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
  public Optional<Position> findPosition(Folder folder) throws IOException {
    return findPosition(folder, findHead(folder));
  }

  private Optional<Position> findPosition(Folder folder, Optional<Head> head) throws IOException {
    Optional<ObjectName> last = SurvivingRowCheck.findLastRows(folder);
    return head.isPresent() || last.isEmpty()
        ? head.map(Head::position)
        : catalog.findLabel(folder, last.get()).map(Position::of);
  }

  /// {@return whether a snapshot has the last writes of a folder, including its ticks}
  ///
  /// The last revision is compared. If it was compacted, the rows that the compaction left are
  /// compared.
  public SurvivingRowCheck.Finding compare(Folder folder, OpenedSnapshot taken) throws IOException {
    if (folder.findNewest().filter(name -> name.to() > taken.revision()).isPresent()) {
      return SurvivingRowCheck.Finding.UNSHOWN;
    }
    Optional<Head> head = findHead(folder);
    // A head may lag behind its folder.
    Optional<Position> end =
        findPosition(folder, head.filter(one -> one.revision() == folder.savedRevision()))
            .filter(one -> one.revision() <= taken.revision());
    Optional<Boolean> hasTip =
        end.isPresent()
            ? taken.tip(catalog.repository().keys(), end.get().revision()).hasRowsOf(end.get())
            : Optional.empty();
    if (hasTip.isPresent() && !(hasTip.get() && hasCompactedTicks(folder, taken))) {
      return hasTip.get() ? SurvivingRowCheck.Finding.HAS_END : SurvivingRowCheck.Finding.DIFFERS;
    }
    if (lacksLastWrites(folder, taken)) {
      return SurvivingRowCheck.Finding.DIFFERS;
    }
    SurvivingRowCheck.Finding found =
        taken.survivorsOf(
            new SurvivingRowCheck(
                catalog, workspace.disk(), workspace.scratch().resolve("ended.db")),
            folder);
    return found == SurvivingRowCheck.Finding.UNSHOWN && hasTip.isPresent()
        ? SurvivingRowCheck.Finding.HAS_LAST_OBJECT
        : found;
  }

  public boolean lacksLastWrites(Folder folder, OpenedSnapshot taken) throws IOException {
    return findHead(folder)
        .flatMap(LastWrites::find)
        .filter(written -> taken.contradicts(catalog.repository().keys(), written))
        .isPresent();
  }

  /// {@return whether a folder ends in ticks, of which a snapshot no longer has all rows}
  public static boolean hasCompactedTicks(Folder folder, OpenedSnapshot taken) {
    return taken.compactRevision() > folder.savedRevision()
        && TickRun.findAfter(List.of(folder), folder.savedRevision()).isPresent();
  }
}
