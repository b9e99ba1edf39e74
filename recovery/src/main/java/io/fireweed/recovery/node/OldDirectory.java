package io.fireweed.recovery.node;

import io.fireweed.archive.point.Scratch;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Report;
import io.fireweed.recovery.plan.Step;
import io.fireweed.recovery.plan.Verdict;
import io.fireweed.recovery.salvage.Inquest;
import io.fireweed.recovery.salvage.Salvage;
import io.fireweed.recovery.salvage.SalvagePlan;
import io.fireweed.recovery.salvage.SalvageReport;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Sees to it that no write in this machine's old directory is passed over in silence.
record OldDirectory(Node node, Plan plan, String seat) {
  /// {@return the directory that a report is about}
  ///
  /// What an earlier plan built in vain is far ahead by its revision, and holds nothing of its own.
  /// The directory that it has put aside counts in its place.
  Optional<MemberDir> find() throws IOException {
    Directories directories = node.directories();
    Optional<MemberDir> place = directories.findRemains();
    Optional<String> interrupted =
        directories
            .findNote()
            .filter(note -> !note.unstarted().isEmpty())
            .map(Directories.Note::plan);
    for (Plan earlier : node.plans().all().reversed()) {
      Optional<Long> cluster = findCluster(place);
      if (cluster.isEmpty()
          ? interrupted.equals(Optional.of(earlier.id()))
          : (cluster.equals(earlier.findClusterId()) && isInVain(earlier, place.orElseThrow()))) {
        place = directories.findKept(earlier.id());
      }
    }
    return place;
  }

  private boolean isInVain(Plan earlier, MemberDir built) throws IOException {
    return !earlier.hasReplaced()
        || (earlier.has(Step.CANCELLED, "")
            && findRevision(node, built, UncommittedTail.KEEP)
                .equals(earlier.findVerdict().map(Verdict::startRevision)));
  }

  /// Refuses a directory that has more than this machine has reported.
  void requireAsReported() throws IOException {
    Report report = plan.reports().get(seat);
    if (report != null && counts(Optional.of(node.machine().place()))) {
      long end = node.directories().logEnd();
      if (end > report.logEnd()) {
        throw new RefusedException(
            node.machine().place().walDir()
                + ": expected to end at entry "
                + report.logEnd()
                + " as reported, found "
                + end
                + ": the old member has run since, or its disk was not there",
            "to get those writes too: fireweed recover cancel REPO; stop every member; then this command on each machine. To go on without them: --directory ignore");
      }
    }
  }

  /// Refuses to pass over a cluster that has gone further than the repository knows.
  void requireNoFurtherStranger(long savedRevision) throws IOException {
    Optional<MemberDir> place = find();
    Optional<Long> stranger =
        findCluster(place).filter(id -> !plan.opening().oldClusters().contains(id));
    if (stranger.isEmpty()
        || plan.opening().at().isPresent()
        || node.orders().directory() != Orders.Directory.ASK) {
      return;
    }
    long revision = findRevision(node, place.orElseThrow(), UncommittedTail.KEEP).orElse(0L);
    if (revision > savedRevision) {
      throw new RefusedException(
          place.orElseThrow().dataDir()
              + ": expected a cluster of these backups, which reach revision "
              + savedRevision
              + ", found "
              + new ClusterId(stranger.get())
              + " at revision "
              + revision,
          "correct repository: if it names an old copy. If that cluster was restored from this data, run the command again with --directory use, else with --directory ignore");
    }
  }

  /// Members that started empty have the old ids, and raft would take their log for this one's.
  static void requireNotAhead(Node node, RollCall.Voice serving) throws IOException {
    Directories directories = node.directories();
    if (node.orders().directory() == Orders.Directory.IGNORE
        || directories.isInUse()
        || directories
            .findWholeIdentity()
            .filter(found -> found.clusterId() == serving.clusterId())
            .isEmpty()
        || directories.logEnd() <= serving.status().getRaftIndex()) {
      return;
    }
    long here = findRevision(node, node.machine().place(), UncommittedTail.DROP).orElse(0L);
    long there = serving.findRevision().orElse(serving.status().getHeader().getRevision());
    if (here > there) {
      throw new RefusedException(
          "expected a cluster that has revision "
              + here
              + " as this disk does, found it at "
              + there
              + ": it has started empty, or from old copies",
          "to get this disk's writes, stop etcd on every machine, then on each: fireweed node recover. To join without them: --directory ignore");
    }
  }

  /// {@return the first plan that has replaced a directory's cluster; else this one}
  private Plan successor(Optional<MemberDir> place) throws IOException {
    Optional<Long> cluster = findCluster(place);
    for (Plan earlier : node.plans().all()) {
      if (earlier.hasReplaced()
          && cluster.filter(earlier.opening().oldClusters()::contains).isPresent()) {
        return earlier;
      }
    }
    return plan;
  }

  /// {@return what a directory has beyond the point at which its cluster was replaced}
  ///
  /// @param isLate whether this plan's point was fixed without it
  List<String> missing(Optional<MemberDir> place, boolean isLate) throws IOException {
    Plan first = successor(place);
    Optional<Verdict> verdict = first.findVerdict();
    if (verdict.isEmpty()
        || !counts(place)
        || first.opening().at().isPresent()
        || (!isLate && first.id().equals(plan.id()))) {
      return List.of();
    }
    MemberDir old = place.orElseThrow();
    // A point beyond the bump is of a later cluster, and says nothing of this one's revisions.
    long reached =
        Stream.concat(verdict.stream(), plan.findVerdict().stream())
            .mapToLong(one -> Math.max(one.offer().revision(), one.droppedRevision()))
            .filter(revision -> revision < verdict.get().startRevision())
            .max()
            .orElseThrow();
    return findRevision(node, old, UncommittedTail.KEEP)
        .filter(revision -> revision > reached)
        .map(
            revision ->
                "the old directory is at revision "
                    + revision
                    + ", and came too late for the point "
                    + reached
                    + "; get its writes with: fireweed salvage "
                    + old.dataDir()
                    + (old.equals(MemberDir.of(old.dataDir())) ? "" : " --wal-dir " + old.walDir())
                    + " --uncommitted keep --output FILE")
        .stream()
        .toList();
  }

  private boolean counts(Optional<MemberDir> place) throws IOException {
    return plan.opening().at().isEmpty()
        && node.orders().directory() != Orders.Directory.IGNORE
        && findCluster(place).filter(plan.opening().oldClusters()::contains).isPresent();
  }

  private Optional<Long> findCluster(Optional<MemberDir> place) throws IOException {
    return place.isEmpty()
        ? Optional.empty()
        : Directories.findIdentity(node.directories().disk(), place.get())
            .map(WalMetadata::clusterId);
  }

  private static Optional<Long> findRevision(Node node, MemberDir place, UncommittedTail tail)
      throws IOException {
    Scratch scratch = node.backups().scratch();
    Path file = scratch.fresh("old.db");
    try {
      Salvage salvage = Remains.salvage(node.backups());
      Inquest inquest = salvage.inquest(List.of(place), Optional.empty());
      SalvageReport _ =
          salvage.carryOut(inquest, SalvagePlan.decide(inquest.evidence(), tail), file);
      try (SnapshotImage image = SnapshotImage.open(scratch.disk(), file);
          ReadTx tx = image.db().read()) {
        return Optional.of(HashKv.currentRevision(tx));
      }
    } catch (Fault unreadable) {
      node.patience()
          .say(
              "warning: what "
                  + place.dataDir()
                  + " holds is not known: "
                  + unreadable.getMessage());
      return Optional.empty();
    } finally {
      scratch.disk().delete(file);
    }
  }
}
