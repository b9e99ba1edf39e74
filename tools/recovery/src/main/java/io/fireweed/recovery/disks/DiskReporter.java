package io.fireweed.recovery.disks;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.evidence.EarlierReports;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.StoredSentences;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Makes the disk report of this machine's stopped member from the usable directory with the most
/// writes. That may be a directory which `node join` or an unsuccessful plan has moved aside.
public record DiskReporter(CommandContext context, Plan plan, OldDirectory old) {

  /// Names the field in which a disk report records the last revision of its intact log, if the
  /// temporary increments go further.
  public static final String BEFORE_TICKS = "before-ticks";

  /// The report of the member's own directory, before other directories are considered.
  ///
  /// @param place the directory, unless it is lost
  /// @param stopped the name of the old cluster's voter that ran on this machine
  public record Salvaged(Optional<MemberDir> place, Optional<String> stopped, Report report) {}

  public DiskReporter(OldDirectory old) {
    this(old.context(), old.plan(), old);
  }

  /// Reads the member's own directory, and uploads the writes that the backups lack.
  public Salvaged salvage(Optional<String> stopped) throws IOException {
    Optional<MemberDir> place = old.find().map(SeenDirectory::place);
    return new Salvaged(place, stopped, context.dbOperations().report(plan, place, stopped));
  }

  /// Returns the report of the usable directory with the most writes, and refuses if a directory
  /// that only the operator can judge has more.
  ///
  /// A nearby directory may have the real data, because `node join` may have set it aside to join a
  /// cluster that had started empty.
  public Report compareWithNeighbours(Salvaged own) throws IOException {
    Report best = own.report();
    for (SeenDirectory other : new NeighbourSearch(old).neighbours()) {
      if (!isCoveredBy(own, other)) {
        best = withNeighbour(best, other, own);
      }
    }
    return best;
  }

  /// Adds to a report the writes that were reported to an earlier plan, if they go further.
  public Report withEarlierReports(Report best) throws IOException {
    return old.isWanted() ? new EarlierReports(context, plan).orBest(best, old.memberName()) : best;
  }

  /// Finds the last revision of a voter's undamaged directory, if it lacks only writes that the
  /// backups hold in ticks. If most voters lack those writes, a clone may have stored the ticks,
  /// and the plan refuses to restore them.
  public Optional<Long> findEndBeforeTicks(Report report, Peer voter, BackupView.Saved saved)
      throws IOException {
    boolean endsWithTicks = saved.revision() != saved.membersRevision();
    boolean isOnlyBehind = report.witness().isEmpty() && report.doubts().isEmpty();
    if (!endsWithTicks || !isOnlyBehind || !old.isWanted()) {
      return Optional.empty();
    }
    Optional<SeenDirectory> own = old.find();
    if (own.isEmpty() || !belongsTo(own.get(), voter)) {
      return Optional.empty();
    }
    return own.get()
        .findRevision()
        .filter(end -> end >= saved.membersRevision() && end < saved.revision());
  }

  /// Returns whether a nearby directory can add nothing to a disk report, because it is the
  /// reported directory, or its log ends within the reported log of the same cluster.
  private boolean isCoveredBy(Salvaged own, SeenDirectory other) throws IOException {
    if (own.place().equals(Optional.of(other.place()))) {
      return true;
    }
    // An intact log is always that of a directory.
    return own.report().witness().isPresent()
        && old.disks().at(own.place().orElseThrow()).findCluster().equals(other.findCluster())
        && other.logEnd() <= own.report().logEnd();
  }

  private Report withNeighbour(Report best, SeenDirectory other, Salvaged own) throws IOException {
    long reached = best.whole().revision();
    if (context.options().directory() == NodeOptions.Directory.ASK
        && other.isRecent()
        && other.findRevision().isEmpty()) {
      return best.told(
          best.disk(), List.of(other.path() + " cannot be read, and may have later revisions"));
    }
    if (!new NeighbourSearch(old).isPutAside(other)) {
      new NeighbourCheck(old).requireNotFurther(other, reached);
      return best;
    }
    if (other.findRevision().orElse(0L) <= reached) {
      return best;
    }
    Report kept = context.dbOperations().report(plan, Optional.of(other.place()), own.stopped());
    if (kept.whole().revision() > reached) {
      return kept.told(StoredSentences.keptAs(other.path(), kept.disk()), own.report().doubts());
    }
    return best.told(best.disk(), List.of(other.path() + " " + StoredSentences.UNUSED));
  }

  private boolean belongsTo(SeenDirectory directory, Peer oldVoter) throws IOException {
    return directory
        .findIdentity()
        .filter(ids -> ids.nodeId() == oldVoter.id() && old.isOldCluster(ids.clusterId()))
        .isPresent();
  }
}
