package io.fireweed.recovery.evidence;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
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
public final class DiskReporter {
  /// Names the field in which a disk report records the last revision of its intact log, if the
  /// temporary increments go further.
  public static final String BEFORE_TICKS = "before-ticks";

  /// The report of the member's own directory, before other directories are considered.
  ///
  /// @param place the directory, unless it is lost
  /// @param stopped the name of the old cluster's voter that ran on this machine
  public record Salvaged(Optional<MemberDir> place, Optional<String> stopped, Report report) {}

  private final OldDirectory old;
  private final CommandContext context;
  private final Plan plan;
  private final String memberName;
  private final DirectoryReader reader;
  private final NeighbourSearch search;

  public DiskReporter(OldDirectory old) {
    this.old = old;
    this.context = old.context();
    this.plan = old.plan();
    this.memberName = old.memberName();
    this.reader = old.reader();
    this.search = new NeighbourSearch(old);
  }

  /// Reads the member's own directory, and uploads the writes that the backups lack.
  public Salvaged salvage(Optional<String> stopped) throws IOException {
    Optional<MemberDir> place = old.find();
    return new Salvaged(place, stopped, context.dbOperations().report(plan, place, stopped));
  }

  /// Returns the report of the usable directory with the most writes, and refuses if a directory
  /// that only the operator can judge has more.
  ///
  /// A nearby directory may have the real data, because `node join` may have set it aside to join a
  /// cluster that had started empty.
  public Report compareWithNeighbours(Salvaged own) throws IOException {
    Report best = own.report();
    for (MemberDir other : search.neighbours()) {
      if (!isCoveredBy(own.report(), own.place(), other)) {
        best = withNeighbour(best, other, own.report(), own.stopped());
      }
    }
    return best;
  }

  /// Adds to a report the writes that were reported to an earlier plan, if they go further.
  public Report withEarlierReports(Report best) throws IOException {
    return old.isWanted() ? new EarlierReports(context, plan).orBest(best, memberName) : best;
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
    Optional<MemberDir> place = old.find();
    if (place.isEmpty() || !belongsTo(place.get(), voter)) {
      return Optional.empty();
    }
    return reader
        .findRevision(place.get())
        .filter(end -> end >= saved.membersRevision() && end < saved.revision());
  }

  /// Returns whether a nearby directory can add nothing to a disk report, because it is the
  /// reported directory, or its log ends within the reported log of the same cluster.
  private boolean isCoveredBy(Report own, Optional<MemberDir> reported, MemberDir other)
      throws IOException {
    if (reported.equals(Optional.of(other))) {
      return true;
    }
    if (own.witness().isEmpty()) {
      return false;
    }
    return reader.findCluster(reported).equals(reader.findCluster(Optional.of(other)))
        && context.directories().logEnd(other) <= own.logEnd();
  }

  private Report withNeighbour(Report best, MemberDir other, Report own, Optional<String> stopped)
      throws IOException {
    long reached = best.whole().revision();
    if (context.options().directory() == NodeOptions.Directory.ASK
        && isRecentButUnreadable(other)) {
      return best.told(
          best.disk(), List.of(other.dataDir() + " cannot be read, and may have later revisions"));
    }
    if (!search.isPutAside(other)) {
      new NeighbourCheck(old).requireNotFurther(other, reached);
      return best;
    }
    if (reader.findRevision(other).orElse(0L) <= reached) {
      return best;
    }
    Report kept = context.dbOperations().report(plan, Optional.of(other), stopped);
    if (kept.whole().revision() > reached) {
      return kept.told(StoredSentences.keptAs(other.dataDir(), kept.disk()), own.doubts());
    }
    return best.told(best.disk(), List.of(other.dataDir() + " " + StoredSentences.UNUSED));
  }

  private boolean isRecentButUnreadable(MemberDir other) throws IOException {
    return context.isRecent(other) && reader.findRevision(other).isEmpty();
  }

  private boolean belongsTo(MemberDir place, Peer oldVoter) throws IOException {
    Optional<WalMetadata> identity = context.directories().findIdentity(place);
    if (identity.isEmpty()) {
      return false;
    }
    return identity.get().nodeId() == oldVoter.id() && old.isOldCluster(identity.get().clusterId());
  }
}
