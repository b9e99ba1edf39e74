package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.object.RevisionTimes;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.restore.compare.RestoreGraph;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks how well the backups cover the time in `recover --at`. Such a plan reads no disk, and
/// restores the last revision that was saved by that time.
///
/// @param revision the revision that was chosen for the time
public record TimeGap(ClusterGeneration generation, Instant time, long revision) {

  /// Refuses a time after the backups had stopped.
  public void requireCovered(Catalog catalog, Instant now) throws IOException {
    for (RestoreRecord restore : RestoreGraph.of(catalog).all().reversed()) {
      if (restore.revision() < revision
          && restore.time().isBefore(time)
          && generation.endsBefore(restore.time())
          && generation.folders().stream()
              .anyMatch(folder -> folder.id().equals(restore.history()))) {
        throw new RefusedException(
            Code.POINT_UNAVAILABLE,
            "cannot recover to %s: the backups end earlier, with revision %d, and a restore of %s went back to revision %d"
                .formatted(
                    time,
                    revision,
                    restore.time().truncatedTo(ChronoUnit.SECONDS),
                    restore.revision()),
            "for what that restore began with, run the command again with --at %s; for the writes that it left out too, with --at %s. For all that the disks have, leave --at out"
                .formatted(
                    point(catalog, generation, restore.revision()),
                    point(catalog, generation, revision)));
      }
    }
    Duration twoRuns =
        generation.folders().stream()
            .flatMap(folder -> folder.head().stream())
            .map(head -> head.every().multipliedBy(2))
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    if (generation.endsBefore(time.minus(twoRuns))) {
      if (time.isAfter(now.plus(GracePeriods.CLOCK_SKEW))) {
        throw new RefusedException(
            Code.POINT_UNAVAILABLE,
            "--at names %s, which is in the future: this machine's time is %s"
                .formatted(time, now.truncatedTo(ChronoUnit.SECONDS)),
            "check the date and the time zone. For all that the disks have, leave --at out. For the end of the backups, run the command again with --at "
                + point(catalog, generation, revision));
      }
      throw new RefusedException(
          Code.POINT_UNAVAILABLE,
          "cannot recover to %s: the backups end at %s, with revision %d, and disks or spools may have later writes"
              .formatted(time, generation.reached().truncatedTo(ChronoUnit.SECONDS), revision),
          Advice.of("if the cluster runs, first: ")
              .run("fireweed backup")
              .and(
                  ". For all that the disks have, leave --at out. For the end of the backups, run the command again with --at "
                      + point(catalog, generation, revision)));
    }
  }

  /// {@return what follows `--at` for a revision of a generation}
  private static String point(Catalog catalog, ClusterGeneration generation, long at) {
    return "rev:" + at + catalog.historyFlag(generation, at);
  }

  /// {@return a warning if revisions that were saved later may have been written before the time}
  public Optional<Finding> findUndated(Catalog catalog) throws IOException {
    if (wasWatched(catalog)) {
      return Optional.empty();
    }
    return Stream.concat(generation.data(), generation.ticks())
        .filter(name -> name.to() > revision && name.time().isPresent())
        .min(ObjectName.BY_TIME)
        .filter(next -> next.kind() != ObjectKind.TICK && next.to() > revision + 1)
        .map(next ->
            new Finding(
                Code.WRITES_MISSING,
                "revisions %d to %d were first saved at %s, and are left out, though some may be older than --at"
                    .formatted(
                        revision + 1,
                        next.to(),
                        next.timeOrEpoch().truncatedTo(ChronoUnit.SECONDS)),
                Advice.of("see them, and name one with --at rev:N: ")
                    .run("fireweed changes REPO")));
  }

  /// {@return whether the segment with the next revision says when that was written}
  private boolean wasWatched(Catalog catalog) throws IOException {
    for (Folder folder : generation.folders()) {
      for (ObjectName name : folder.all(ObjectKind.SEGMENT)) {
        if (name.from() <= revision
            && revision < name.to()
            && catalog
                .findLabel(folder, name)
                .filter(label -> RevisionTimes.of(label).wasWatchingAt(revision))
                .isPresent()) {
          return true;
        }
      }
    }
    return false;
  }
}
