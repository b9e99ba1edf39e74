package io.fireweed.recovery.node;

import io.fireweed.archive.point.Scratch;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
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
            && findRevision(built).equals(earlier.findVerdict().map(Verdict::startRevision)));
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

  /// {@return what a directory that came too late has beyond the point}
  List<String> missing(Optional<MemberDir> place) throws IOException {
    Optional<Verdict> verdict = plan.findVerdict();
    if (verdict.isEmpty() || !counts(place)) {
      return List.of();
    }
    MemberDir old = place.orElseThrow();
    long reached = Math.max(verdict.get().offer().revision(), verdict.get().droppedRevision());
    return findRevision(old)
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

  private Optional<Long> findRevision(MemberDir place) throws IOException {
    Scratch scratch = node.backups().scratch();
    Path file = scratch.fresh("old.db");
    try {
      Salvage salvage = Remains.salvage(node.backups());
      Inquest inquest = salvage.inquest(List.of(place), Optional.empty());
      SalvageReport _ =
          salvage.carryOut(
              inquest, SalvagePlan.decide(inquest.evidence(), UncommittedTail.KEEP), file);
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
