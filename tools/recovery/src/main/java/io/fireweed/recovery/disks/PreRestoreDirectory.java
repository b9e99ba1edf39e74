package io.fireweed.recovery.disks;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.point.SavedEnd;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Looks for lost writes in a data directory that dates from before a restore with a revision bump.
/// A restore can deliberately give up only the writes that the backups or a plan knew of, and the
/// old members may have accepted more writes since.
///
/// Writes count as lost if no backup history has the directory's last key changes and some history
/// has different changes at that revision. They also count as lost if the directory is ahead of all
/// backups and plans. Unless a restore went back in time, they count as lost too if the restore
/// point has a key version from the directory's time that the directory never had.
public record PreRestoreDirectory(Catalog catalog, List<Plan> plans) {
  /// Compares a directory from before a restore with a later restore point. The result is
  /// `CONTAINED` unless the directory has writes that no backup or plan knew of.
  ///
  /// @param point the db of the later cluster's restore point
  public Ancestry of(ReadTx directory, ReadTx point) throws IOException {
    long revision = HashKv.currentRevision(directory);
    if (hasUnknownUsers(Revisions.of(directory))) {
      return Ancestry.HAS_OTHER_USERS;
    }
    Set<Agreement> answers = EnumSet.noneOf(Agreement.class);
    for (Folder folder : catalog.folders()) {
      answers.add(new SavedEnd(directory, catalog).compareWith(folder));
    }
    answers.remove(Agreement.UNKNOWN);
    if (!answers.isEmpty()) {
      return answers.contains(Agreement.SAME) ? Ancestry.CONTAINED : Ancestry.DIFFERS;
    }
    if (isBeyondAll(revision)) {
      return Ancestry.AHEAD;
    }
    // After a restore that went back in time, the restore point is expected to differ from the
    // directory.
    if (RestoreGraph.of(catalog).hasUndone(revision)) {
      return Ancestry.CONTAINED;
    }
    boolean differs = Ancestry.of(directory, point, Agreement.UNKNOWN) == Ancestry.DIFFERS;
    return differs ? Ancestry.DIFFERS : Ancestry.CONTAINED;
  }

  /// Returns whether no backup, restore or recovery plan has reached a revision. Jumping over the
  /// revision with a revision bump does not count as reaching it.
  public boolean isBeyondAll(long revision) throws IOException {
    List<Long> ends = new ArrayList<>();
    catalog.folders().forEach(folder -> ends.add(folder.lastRevision()));
    RestoreGraph.of(catalog).all().forEach(restore -> ends.add(restore.revision()));
    for (Plan plan : plans) {
      if (plan.hasReplaced()) {
        plan.findRecoveryPoint().ifPresent(one -> ends.add(one.reachedRevision()));
      }
    }
    return ends.stream()
        .noneMatch(end -> end >= revision && !RestoreGraph.isBumpBetween(revision, end));
  }

  /// {@return whether a directory has more changes of users than any restore of its cluster knew
  /// of}
  public boolean hasUnknownUsers(Revisions directory) throws IOException {
    return RestoreGraph.of(catalog).all().stream()
        .filter(restore -> restore.startRevision() > directory.revision())
        .filter(restore -> !RestoreGraph.isBumpBetween(directory.revision(), restore.revision()))
        .map(RestoreRecord::reachedAuth)
        .max(Long::compare)
        .filter(known -> known < directory.authRevision())
        .isPresent();
  }
}
