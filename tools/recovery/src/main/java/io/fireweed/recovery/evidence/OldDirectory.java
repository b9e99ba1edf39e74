package io.fireweed.recovery.evidence;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.NearbyDirectories;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.directory.StrayDb;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the data directory whose writes this machine contributes to a recovery plan, and refuses
/// to ignore another directory that has more writes.
///
/// A directory that `node join` or an unsuccessful plan has moved aside is used if it is ahead of
/// the data directory. If any other directory of this member is ahead of both the data directory
/// and the backups, the recovery is refused until the operator passes `--directory`. These places
/// are searched:
///
/// - a renamed folder `member`, and a parent or log with a suffix, such as `etcd.bak/default` or
///   `wal.lost`;
/// - a directory of any name in a folder beside or inside the data directory;
/// - a directory of the same name in a folder beside the parent;
/// - the directory in which a backup last saw the member, also as the target of a link;
/// - a db of any name in or beside the data directory.
public final class OldDirectory {
  private final CommandContext context;
  private final Plan plan;
  private final String memberName;

  /// The revisions of directories on which no member runs are cached, because reading them takes a
  /// replay of the WAL.
  private final Map<Stopped, Optional<Revisions>> extents;

  private final Map<Stopped, Boolean> changedUsers;

  /// Identifies a directory's state in the caches. If a member runs on the directory, the log
  /// grows, so the cached answers are no longer used.
  private record Stopped(MemberDir place, Optional<Long> cluster, long logEnd) {}

  public OldDirectory(CommandContext context, Plan plan, String memberName) {
    this(context, plan, memberName, new HashMap<>(), new HashMap<>());
  }

  private OldDirectory(
      CommandContext context,
      Plan plan,
      String memberName,
      Map<Stopped, Optional<Revisions>> extents,
      Map<Stopped, Boolean> changedUsers) {
    this.context = context;
    this.plan = plan;
    this.memberName = memberName;
    this.extents = extents;
    this.changedUsers = changedUsers;
  }

  /// Returns a copy of this directory search that uses another member name and shares the caches.
  public OldDirectory as(String other) {
    return new OldDirectory(context, plan, other, extents, changedUsers);
  }

  /// Finds the data directory whose writes this machine reports to the recovery plan.
  ///
  /// A member that an earlier plan built but never used has a high revision and no writes of its
  /// own. The directory that the earlier plan set aside is reported instead.
  Optional<MemberDir> find() throws IOException {
    Directories directories = context.directories();
    Optional<MemberDir> place = directories.findRemains();
    Optional<String> interrupted =
        directories
            .findNote()
            .filter(note -> !note.unstarted().isEmpty())
            .map(Directories.Note::plan);
    for (Plan earlier : context.plans().all().reversed()) {
      if (isLeftUnusedBy(earlier, place, interrupted)) {
        place = directories.findMovedAside(earlier.id());
      }
    }
    return place;
  }

  /// Returns whether an earlier recovery plan has set the real data directory aside, and has left
  /// nothing, or only a member without writes, in its place.
  private boolean isLeftUnusedBy(
      Plan earlier, Optional<MemberDir> place, Optional<String> interruptedPlan)
      throws IOException {
    Optional<Long> cluster = findCluster(place);
    if (cluster.isPresent()) {
      return cluster.equals(earlier.findClusterId()) && wasNeverUsed(earlier, place.orElseThrow());
    }
    if (interruptedPlan.equals(Optional.of(earlier.id()))) {
      return true;
    }
    return place.isEmpty() && isCancelledRewind(earlier);
  }

  /// Returns whether a recovery plan with `--at` was cancelled before its cluster had backups. Such
  /// a plan has not read the data directory that it set aside.
  private boolean isCancelledRewind(Plan earlier) throws IOException {
    return earlier.definition().at().isPresent()
        && earlier.has(Step.CANCELLED, "")
        && context.findUnsaved().map(Plan::id).equals(Optional.of(earlier.id()));
  }

  /// Refuses the recovery plan if this machine has reported no data, although an earlier plan has
  /// set its data directory aside. This happens if a plan with `--at` is cancelled after the
  /// report.
  public void requireNoneUnread() throws IOException {
    Report report = plan.reports().get(memberName);
    boolean hasReportedNoData = report != null && report.trace().cluster() == 0;
    if (!hasReportedNoData || context.directories().findRemains().isPresent()) {
      return;
    }
    Optional<MemberDir> kept = find();
    if (isWanted() && findCluster(kept).isPresent()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s has not read %s, which may have the newest writes"
              .formatted(plan.id(), kept.orElseThrow().dataDir()),
          Advice.of("the next plan reads it: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine"));
    }
  }

  private boolean wasNeverUsed(Plan earlier, MemberDir built) throws IOException {
    if (earlier.hasReplaced() && !earlier.has(Step.CANCELLED, "")) {
      return false;
    }
    // A member that never had a quorum may still have accepted writes, if it was started with
    // `--force-new-cluster`.
    Optional<Long> revision = findRevision(built);
    if (revision.isEmpty()) {
      return !earlier.hasReplaced();
    }
    return revision.equals(earlier.findRecoveryPoint().map(RecoveryPoint::startRevision))
        && !hasChangedUsers(earlier, built);
  }

  /// Returns whether users or roles were changed in a directory since an earlier plan built it. The
  /// revision does not show such changes.
  private boolean hasChangedUsers(Plan earlier, MemberDir built) throws IOException {
    Stopped stopped =
        new Stopped(built, earlier.findClusterId(), context.directories().logEnd(built));
    if (!changedUsers.containsKey(stopped)) {
      changedUsers.put(
          stopped,
          context
              .dbOperations()
              .hasLaterUsers(built, earlier, earlier.findRecoveryPoint().orElseThrow()));
    }
    return changedUsers.getOrDefault(stopped, false);
  }

  /// Unless `--at` or `--directory` is given, refuses the directory of a recovered cluster without
  /// backups, if the replaced cluster was backed up after that recovery. The recovered cluster has
  /// the higher revisions, but may not have the later writes.
  public void requireNotOutlived() throws IOException {
    Optional<Plan> maker = context.findUnsaved();
    if (maker.isEmpty() || !mustAskOperator()) {
      return;
    }
    if (!findCluster(find()).equals(maker.get().findClusterId())) {
      return;
    }
    if (new RestartedMembers(context, maker.get()).findBackedUp().isEmpty()) {
      return;
    }
    throw new RefusedException(
        Code.DATA_DIR_OF_OTHER_CLUSTER,
        context.machine().place().dataDir()
            + " belongs to the cluster of plan "
            + maker.get().id()
            + ", but there is a later backup of the cluster that it replaced; both may have taken writes",
        "for the cluster of the backups, run the command again with --directory ignore, which leaves this directory's writes out; for this directory's, with --directory use, which loses the other's");
  }

  /// Finds the abandoned recovery plan that created a directory's cluster. The result is empty if
  /// the current plan restores that cluster's backups.
  private Optional<Plan> findGivenUp(Optional<MemberDir> place) throws IOException {
    Optional<Long> cluster = findCluster(place);
    Optional<Plan> maker = context.plans().findAbandoned(cluster);
    if (maker.isEmpty()) {
      return Optional.empty();
    }
    boolean isBeingRestored =
        context.generationOf(plan).folders().stream()
            .anyMatch(folder -> folder.findClusterId().equals(cluster));
    return isBeingRestored ? Optional.empty() : maker;
  }

  /// Refuses to recover from the directory of a cluster that the operator has abandoned, unless
  /// `--at` or `--directory` is given.
  public void requireNotGivenUp() throws IOException {
    Optional<Plan> maker = findGivenUp(find());
    if (maker.isPresent() && mustAskOperator()) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          context.machine().place().dataDir()
              + " belongs to the cluster that was given up with plan "
              + maker.get().id()
              + context
                  .directories()
                  .findMovedAside(maker.get().id())
                  .map(kept -> "; the one before it is kept as " + kept.dataDir())
                  .orElse(""),
          "move this directory to another disk, and put the old one back, if there is one. Or run the command again with --directory ignore, which leaves the writes of both out; or with --directory use, to have the given-up writes after all");
    }
  }

  /// Refuses to go on if the data directory has writes that this machine's report to the recovery
  /// plan does not include.
  public void requireAsReported() throws IOException {
    Report report = plan.reports().get(memberName);
    requireNoUnreportedCluster(report == null ? 0 : report.trace().cluster());
    if (report != null && counts(Optional.of(context.machine().place()))) {
      long end = context.directories().logEnd();
      if (end > report.logEnd()) {
        throw new RefusedException(
            Code.DATA_DIR_HAS_MORE_WRITES,
            "the log in "
                + context.machine().place().walDir()
                + " ends at entry "
                + end
                + ", but this machine has reported "
                + report.logEnd()
                + ": the old member has run since, or its disk was not there",
            plan.findClusterId().filter(context.backups().catalog()::hasBackupsOf).isPresent()
                ? Advice.of(
                        "the new cluster has backups by now, so a new plan would lack that disk too; ")
                    .and(LeftoverDirectory.howToSalvage(context.machine().place()))
                    .and(". To go on, and lose them: --directory ignore")
                : Advice.of("to get those writes too: ")
                    .run("fireweed recover cancel REPO")
                    .and(
                        "; stop every member; then this command on each machine. To go on, and lose them: --directory ignore"));
      }
    }
  }

  /// Refuses a data directory with writes of a cluster that the plan does not know. A temporary
  /// cluster may have run on this machine during the outage, or while the plan was waiting.
  private void requireNoUnreportedCluster(long reported) throws IOException {
    MemberDir place = context.machine().place();
    Optional<Long> own = plan.findClusterId();
    Optional<Long> unknown = findCluster(Optional.of(place)).filter(id -> !isOldCluster(id));
    if (unknown.isEmpty() || unknown.get() == reported || unknown.equals(own)) {
      return;
    }
    if (isWanted() && hasOwnWrites(place)) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "%s is unknown to plan %s: it belongs to cluster %s, and has writes of its own"
              .formatted(place.dataDir(), plan.id(), new ClusterId(unknown.get())),
          Advice.of("look at them: ")
              .run("fireweed ls " + ShellWord.of(place.dataDir()))
              .and(
                  ". To go on, and leave them out, add --directory ignore. If that cluster is to stay: ")
              .run("fireweed recover cancel REPO"));
    }
  }

  /// Refuses to report an empty data directory if a nearby directory or WAL of this member may have
  /// more writes than the backups. `--at` and `--directory` turn this check off.
  public void requireNoneElsewhere(long savedRevision) throws IOException {
    if (findCluster(find()).isEmpty()) {
      for (MemberDir other : neighbours()) {
        if (!isPutAside(other)) {
          requireNotFurther(other, savedRevision);
        }
      }
    }
    if (!mustAskOperator() || find().isPresent()) {
      return;
    }
    Optional<Path> log = context.directories().findStrayLog();
    if (log.isPresent()) {
      throw misplacedLog(log.get());
    }
  }

  private RefusedException misplacedLog(Path found) {
    return new RefusedException(
        Code.NEWER_DATA_DIR_NEARBY,
        "%s has no log of %s, but there is one in %s, which may have the newest writes"
            .formatted(context.machine().place().walDir(), memberName, found),
        "move it back, and run the command again; or add --directory use, which loses the writes that only it holds");
  }

  private void requireNotFurther(MemberDir other, long reached) throws IOException {
    if (context.options().directory() != NodeOptions.Directory.ASK) {
      return;
    }
    if (NearbyDirectories.isLoneLog(other)
        && context.isRecent(other)
        && findCluster(find()).isEmpty()) {
      throw misplacedLog(other.walDir());
    }
    long revision = findRevision(other).orElse(0L);
    if (revision > reached) {
      throw new RefusedException(
          Code.NEWER_DATA_DIR_NEARBY,
          "member.data-dir is not the newest directory of "
              + memberName
              + ": "
              + other.dataDir()
              + " is at revision "
              + revision
              + ", and "
              + context.machine().place().dataDir()
              + " and the backups give only "
              + reached,
          "if that is this member's, set member.data-dir as etcd's --data-dir, or move it back. Else run the command again with --directory use, which loses the writes that only it holds");
    }
  }

  /// Returns this machine's disk report, made from the usable directory with the most writes.
  ///
  /// Nearby directories are considered too, because `node join` may have set the real data aside to
  /// join a cluster that had started empty.
  public Report report(Optional<String> stopped, long savedRevision) throws IOException {
    Optional<MemberDir> place = find();
    Report own = context.dbOperations().report(plan, place, stopped);
    Report best = own;
    for (MemberDir other : neighbours()) {
      if (!isCoveredBy(own, place, other)) {
        best = withNeighbour(best, other, own, stopped);
      }
    }
    requireNoUnknownClusterAhead(
        place, best.whole().equals(own.whole()) ? savedRevision : best.whole().revision());
    requireNoStray(Math.max(savedRevision, best.whole().revision()));
    return isWanted() ? new EarlierReports(context, plan).orBest(best, memberName) : best;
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
    return findCluster(reported).equals(findCluster(Optional.of(other)))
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
    if (!isPutAside(other)) {
      requireNotFurther(other, reached);
      return best;
    }
    if (findRevision(other).orElse(0L) <= reached) {
      return best;
    }
    Report kept = context.dbOperations().report(plan, Optional.of(other), stopped);
    if (kept.whole().revision() > reached) {
      return kept.told(StoredSentences.keptAs(other.dataDir(), kept.disk()), own.doubts());
    }
    return best.told(best.disk(), List.of(other.dataDir() + " " + StoredSentences.UNUSED));
  }

  private boolean isRecentButUnreadable(MemberDir other) throws IOException {
    return context.isRecent(other) && findRevision(other).isEmpty();
  }

  private void requireNoStray(long reached) throws IOException {
    if (!mustAskOperator()) {
      return;
    }
    Optional<StrayDb> stray = context.directories().findStray(plan.definition().oldVoters());
    if (stray.isPresent() && stray.get().revision() > reached) {
      throw new RefusedException(
          Code.NEWER_DATA_DIR_NEARBY,
          "%s is a db at revision %d, but the data directory and the backups reach only %d"
              .formatted(stray.get().file(), stray.get().revision(), reached),
          "if that is this member's, move it back to %s, with its own log or none, and run the command again. Else add --directory use, which loses the writes that only it holds"
              .formatted(context.machine().place().db()));
    }
  }

  /// Finds the last revision of a voter's undamaged directory, if the directory has all writes of
  /// the incremental backups but lacks some writes of the later temporary increments.
  public Optional<Long> findEndBeforeTicks(Report report, Peer voter, BackupView.Saved saved)
      throws IOException {
    boolean endsWithTicks = saved.revision() != saved.membersRevision();
    boolean isOnlyBehind = report.witness().isEmpty() && report.doubts().isEmpty();
    if (!endsWithTicks || !isOnlyBehind || !isWanted()) {
      return Optional.empty();
    }
    Optional<MemberDir> place = find();
    if (place.isEmpty() || !belongsTo(place.get(), voter)) {
      return Optional.empty();
    }
    return findRevision(place.get())
        .filter(end -> end >= saved.membersRevision() && end < saved.revision());
  }

  private boolean belongsTo(MemberDir place, Peer oldVoter) throws IOException {
    Optional<WalMetadata> identity = context.directories().findIdentity(place);
    if (identity.isEmpty()) {
      return false;
    }
    return identity.get().nodeId() == oldVoter.id() && isOldCluster(identity.get().clusterId());
  }

  /// {@return whether `node join` or a recovery plan has set a directory aside}
  ///
  /// The result is false if the plan and the directory's cluster are both unknown, and the
  /// directory is ahead of the backups and the data directory. The operator must then decide about
  /// its writes.
  private boolean isPutAside(MemberDir other) throws IOException {
    Optional<String> tag = NearbyDirectories.findTag(other);
    if (tag.isEmpty()) {
      return false;
    }
    if (tag.get().equals(Directories.JOIN_TAG) || isKnownPlan(tag.get())) {
      return true;
    }
    Optional<Long> cluster = findCluster(Optional.of(other));
    if (cluster.isEmpty() || isOldCluster(cluster.get())) {
      return true;
    }
    return !isAheadOfBackupsAndDataDirectory(other);
  }

  private boolean isKnownPlan(String id) {
    return context.plans().all().stream().map(Plan::id).anyMatch(id::equals);
  }

  private boolean isAheadOfBackupsAndDataDirectory(MemberDir other) throws IOException {
    long there = findRevision(other).orElse(0L);
    Optional<MemberDir> own = context.directories().findRemains();
    if (there <= context.generationOf(plan).lastRevision()) {
      return false;
    }
    return own.isEmpty() || there > findRevision(own.get()).orElse(0L);
  }

  /// Returns the directories near the data directory that may hold writes of this member which the
  /// recovery should keep.
  public List<MemberDir> neighbours() throws IOException {
    List<MemberDir> found = new ArrayList<>();
    if (plan.definition().at().isPresent()) {
      return found;
    }
    for (MemberDir other : context.nearbyDirectories()) {
      if (isSettled(other) || findGivenUp(Optional.of(other)).isPresent()) {
        continue;
      }
      if (isOwn(other) && !context.directories().isInUse(other)) {
        found.add(other);
      }
    }
    return found;
  }

  /// Returns whether a directory no longer matters, because an earlier recovery has set it aside
  /// and has started a new cluster in its place.
  private boolean isSettled(MemberDir other) throws IOException {
    for (Plan earlier : context.plans().all()) {
      if (NearbyDirectories.findTag(other).equals(Optional.of(earlier.id()))) {
        return earlier.hasReplaced() && !earlier.id().equals(plan.id());
      }
    }
    Optional<String> tag = NearbyDirectories.findTag(other);
    if (tag.isEmpty() || tag.get().equals(Directories.JOIN_TAG)) {
      return false;
    }
    // The repository does not know the plan that set this directory aside. The repository may be an
    // old copy, or the plan may be in the other repository. So the directory still matters until
    // the backups have gone on for a week after its last write.
    return !context.isRecent(other) || hasReportedUnknownCluster();
  }

  /// Returns whether `--directory use` has made this machine report the directory of a cluster that
  /// the recovery plan does not know.
  private boolean hasReportedUnknownCluster() throws IOException {
    if (context.options().directory() != NodeOptions.Directory.USE) {
      return false;
    }
    Report report = plan.reports().get(memberName);
    if (report == null) {
      return false;
    }
    long cluster = report.trace().cluster();
    return cluster != 0 && !isOldCluster(cluster);
  }

  /// Returns whether a nearby directory holds data of this machine's member that matters to the
  /// current recovery plan.
  private boolean isOwn(MemberDir other) throws IOException {
    Optional<WalMetadata> identity = context.directories().findIdentity(other);
    if (identity.isPresent() && isOldCluster(identity.get().clusterId())) {
      return !isReplacedByOtherPlan(identity.get().clusterId())
          && !isOtherVoter(identity.get().nodeId());
    }
    // The directory is a db without its WAL, or belongs to a cluster that the plan does not
    // replace. It matters only if this member has accepted writes in it.
    if (isPutAside(other) || !context.isRecent(other)) {
      return false;
    }
    if (isOfNewCluster(other)) {
      return false;
    }
    return listsThisMember(other) && hasOwnWrites(other);
  }

  private boolean isOldCluster(long cluster) {
    return plan.definition().oldClusters().contains(cluster);
  }

  private boolean isReplacedByOtherPlan(long cluster) throws IOException {
    Plan replacing = context.plans().replaced().get(cluster);
    return replacing != null && !replacing.id().equals(plan.id());
  }

  private boolean isOtherVoter(long member) {
    return plan.definition().oldVoters().stream()
        .anyMatch(voter -> voter.id() == member && !isThisMember(voter));
  }

  private boolean isThisMember(Peer voter) {
    return voter.name().equals(context.machine().name());
  }

  private boolean isOfNewCluster(MemberDir other) throws IOException {
    Optional<Long> cluster = findCluster(Optional.of(other));
    long newCluster = plan.findClusterId().orElse(0L);
    return cluster.equals(Optional.of(newCluster));
  }

  private boolean listsThisMember(MemberDir other) throws IOException {
    return context.directories().findVoters(other).stream().anyMatch(this::hasOwnPeerUrls);
  }

  private boolean hasOwnPeerUrls(Peer listed) {
    return plan.definition().oldVoters().stream()
        .anyMatch(voter -> isThisMember(voter) && voter.peerUrls().equals(listed.peerUrls()));
  }

  private boolean hasOwnWrites(MemberDir place) throws IOException {
    Revisions reached = findExtent(place).orElse(Revisions.EMPTY);
    long cluster = findCluster(Optional.of(place)).orElse(0L);
    return reached.isBeyond(Revisions.atStartOf(cluster, context.backups().catalog()));
  }

  /// Refuses the recovery if the directory is ahead of the backups and belongs to a cluster that
  /// the plan does not replace, unless `--at` or `--directory` is given.
  private void requireNoUnknownClusterAhead(Optional<MemberDir> place, long savedRevision)
      throws IOException {
    Optional<Long> unknown = findCluster(place).filter(id -> !isOldCluster(id));
    if (unknown.isEmpty() || !mustAskOperator()) {
      return;
    }
    long revision = findRevision(place.orElseThrow()).orElse(0L);
    if (revision > savedRevision) {
      Optional<RestoreRecord> restore =
          RecoveryRecords.Restored.find(context.backups().catalog(), unknown.get())
              .map(RecoveryRecords.Restored::record);
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "these backups reach revision "
              + savedRevision
              + ", but "
              + place.orElseThrow().dataDir()
              + " belongs to another cluster, "
              + new ClusterId(unknown.get())
              + " at revision "
              + revision
              + restore
                  .map(
                      one ->
                          ", which was restored from revision %d at %s, and has no backups"
                              .formatted(
                                  one.revision(), one.time().truncatedTo(ChronoUnit.SECONDS)))
                  .orElse(""),
          (restore.isPresent()
                  ? "if that is the cluster that counts"
                  : "correct repository: if it names an old copy. If that cluster was restored from this data")
              + ", run the command again with --directory use, which loses what only the backups have; else with --directory ignore, which leaves its writes out");
    }
  }

  /// Returns whether the recovery wants a directory's writes, because the directory may belong to a
  /// cluster that the plan replaces. A db without its WAL has no cluster id, so it may belong to
  /// any cluster.
  public boolean counts(Optional<MemberDir> place) throws IOException {
    Optional<Long> cluster = findCluster(place);
    if (!isWanted() || place.isEmpty()) {
      return false;
    }
    if (cluster.isPresent()) {
      return isOldCluster(cluster.get());
    }
    return context.directories().hasRemains(place.get());
  }

  /// Returns whether the data directory holds a stopped member of the recovered cluster that has
  /// accepted writes since the recovery.
  public boolean hasRunIn(long cluster, long startRevision) throws IOException {
    MemberDir place = context.machine().place();
    return findCluster(Optional.of(place)).equals(Optional.of(cluster))
        && !context.directories().isInUse()
        && findRevision(place).orElse(0L) > startRevision;
  }

  /// {@return whether this recovery uses the writes on this machine's disk at all}
  public boolean isWanted() {
    return plan.definition().at().isEmpty()
        && context.options().directory() != NodeOptions.Directory.IGNORE;
  }

  /// Returns whether to refuse the recovery when it is unclear if a directory's writes belong in
  /// the restore point. With `--at` no disk is used, and with `--directory` the operator has
  /// decided.
  private boolean mustAskOperator() {
    return isWanted() && context.options().directory() == NodeOptions.Directory.ASK;
  }

  /// Finds the revision that a directory reaches with its whole log, including uncommitted entries.
  /// The result is empty if the directory cannot be read.
  public Optional<Long> findRevision(MemberDir place) throws IOException {
    return findExtent(place).map(Revisions::revision);
  }

  private Optional<Revisions> findExtent(MemberDir place) throws IOException {
    if (context.directories().isInUse(place)) {
      return context.dbOperations().findExtent(place, UncommittedTail.KEEP);
    }
    Stopped stopped =
        new Stopped(place, findCluster(Optional.of(place)), context.directories().logEnd(place));
    if (!extents.containsKey(stopped)) {
      extents.put(stopped, context.dbOperations().findExtent(place, UncommittedTail.KEEP));
    }
    return extents.getOrDefault(stopped, Optional.empty());
  }

  public Optional<Long> findCluster(Optional<MemberDir> place) throws IOException {
    return place.isEmpty()
        ? Optional.empty()
        : context.directories().findIdentity(place.get()).map(WalMetadata::clusterId);
  }
}
