package io.fireweed.recovery.evidence;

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

/// Compares a directory from before a bump with the restored cluster. A restore can only have given
/// up the writes that the backups or a plan knew of, and the old members may have run since.
///
/// Such writes are shown if no history has the directory's last rows and one has others there, or
/// if the directory is beyond all that backups and plans knew of. Unless a restore went back in
/// time, they are also shown by a row of the point from up to then that did not live in the
/// directory.
public record PreRestoreDirectory(Catalog catalog, List<Plan> plans) {
  /// {@return `CONTAINED` unless something shows writes that nobody knew of}
  ///
  /// @param point of the later cluster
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
    // After a step back, the point has other rows by right.
    return !RestoreGraph.of(catalog).hasUndone(revision)
            && Ancestry.of(directory, point, Agreement.UNKNOWN) == Ancestry.DIFFERS
        ? Ancestry.DIFFERS
        : Ancestry.CONTAINED;
  }

  /// {@return whether no cluster is known to have reached a revision, other than by a bump}
  public boolean isBeyondAll(long revision) throws IOException {
    List<Long> ends = new ArrayList<>();
    catalog.folders().forEach(folder -> ends.add(folder.lastRevision()));
    RestoreGraph.of(catalog).all().forEach(restore -> ends.add(restore.revision()));
    for (Plan plan : plans) {
      if (plan.hasReplaced()) {
        plan.findVerdict().ifPresent(one -> ends.add(one.reachedRevision()));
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
