package io.fireweed.backup.check.continuity;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.rows.LastWrites;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.FailureText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The evidence of how some backups ended, for a cluster that has compacted their last revision. It
/// is compared with the old rows and keys that the compaction has left in the cluster.
///
/// @param stored nothing if the repository is out of reach
/// @param kept this machine's head of those backups, whose ledger needs no identity
public record CompactedEnd(Optional<Stored> stored, Optional<KeptHead> kept) {
  /// @param folder the one that reaches furthest
  public record Stored(Catalog catalog, Folder folder) {}

  /// {@return the newest objects, which identify this end}
  List<ObjectName> lastObjects() {
    return Stream.concat(
            stored.flatMap(one -> one.folder().findNewest()).stream(),
            kept.map(one -> one.head().newest()).stream())
        .toList();
  }

  boolean isReadable() {
    return stored.isPresent()
        || kept.map(KeptHead::folder).filter(Workspace::hasLedger).isPresent();
  }

  SurvivingRowCheck.Finding compare(
      OpenedSnapshot taken, Scratch scratch, Consumer<String> unreadable) throws IOException {
    if (kept.filter(one -> contradicts(one, taken, scratch.disk(), unreadable)).isPresent()) {
      return SurvivingRowCheck.Finding.DIFFERS;
    }
    if (stored.isEmpty()) {
      return SurvivingRowCheck.Finding.UNSHOWN;
    }
    Catalog catalog = stored.get().catalog();
    Folder folder = stored.get().folder();
    return folder
            .head()
            .flatMap(LastWrites::find)
            .filter(written -> taken.contradicts(catalog.repository().keys(), written))
            .isPresent()
        ? SurvivingRowCheck.Finding.DIFFERS
        : taken.survivorsOf(
            new SurvivingRowCheck(catalog, scratch.disk(), scratch.fresh("base.db")), folder);
  }

  private static boolean contradicts(
      KeptHead kept, OpenedSnapshot taken, Disk disk, Consumer<String> unreadable) {
    Head head = kept.head();
    try (RowLedger saved = new RowLedger()) {
      return Workspace.readLedger(disk, kept.folder(), saved, head.position().link())
          && !taken.goesOnFrom(saved, head.revision());
    } catch (AccessDeniedException hidden) {
      // That is normal for the user of a client's unit.
      return false;
    } catch (IOException failure) {
      unreadable.accept(FailureText.of(failure));
      return false;
    }
  }
}
