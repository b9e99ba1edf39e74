package io.fireweed.recovery.evidence;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.NearbyDirectories;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.directory.StrayDb;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.plan.Verdict;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds this machine's old directory for a plan, and refuses to ignore one that has more writes.
///
/// A directory that `node join` or a plan without a cluster has moved aside is used if it is ahead
/// of the data directory. If any other directory of this member is ahead of it, the recovery
/// refuses. These places are searched:
///
/// - a renamed folder `member`, and a parent or log with a suffix, such as `etcd.bak/default` or
///   `wal.lost`;
/// - a directory of any name in a folder beside or inside the data directory;
/// - a directory of the same name in a folder beside the parent;
/// - the directory in which a backup last saw the member, also as the target of a link;
/// - a db of any name in or beside the data directory.
public final class OldDirectory {
  private final Node node;
  private final Plan plan;
  private final String memberName;

  /// Cached, because each entry takes a replay of a log.
  private final Map<Stopped, Optional<Revisions>> extents;

  private final Map<Stopped, Boolean> changedUsers;

  /// The key of the caches. If a member runs on the directory, its log grows and the key changes.
  private record Stopped(MemberDir place, Optional<Long> cluster, long logEnd) {}

  public OldDirectory(Node node, Plan plan, String memberName) {
    this(node, plan, memberName, new HashMap<>(), new HashMap<>());
  }

  private OldDirectory(
      Node node,
      Plan plan,
      String memberName,
      Map<Stopped, Optional<Revisions>> extents,
      Map<Stopped, Boolean> changedUsers) {
    this.node = node;
    this.plan = plan;
    this.memberName = memberName;
    this.extents = extents;
    this.changedUsers = changedUsers;
  }

  /// {@return the same search under another member name, with the same caches}
  public OldDirectory as(String other) {
    return new OldDirectory(node, plan, other, extents, changedUsers);
  }

  /// {@return the directory that this machine reports}
  ///
  /// A member that an earlier plan built but never used has a high revision and no writes of its
  /// own. The directory that the earlier plan set aside is reported instead.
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
          ? (interrupted.equals(Optional.of(earlier.id()))
              || (place.isEmpty() && isCancelledRewind(earlier)))
          : (cluster.equals(earlier.findClusterId())
              && wasNeverUsed(earlier, place.orElseThrow()))) {
        place = directories.findMovedAside(earlier.id());
      }
    }
    return place;
  }

  /// {@return whether a plan went back in time, and was cancelled before its cluster had backups}
  /// Such a plan has not read the directory that it set aside.
  private boolean isCancelledRewind(Plan earlier) throws IOException {
    return earlier.opening().at().isPresent()
        && earlier.has(Step.CANCELLED, "")
        && node.findUnsaved().map(Plan::id).equals(Optional.of(earlier.id()));
  }

  /// Refuses a report that was made before a plan with `--at` was cancelled.
  public void requireNoneUnread() throws IOException {
    Report report = plan.reports().get(memberName);
    Optional<MemberDir> kept =
        report != null
                && report.trace().cluster() == 0
                && node.directories().findRemains().isEmpty()
            ? find()
            : Optional.empty();
    if (isWanted() && findCluster(kept).isPresent()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s has not read %s, which may have the newest writes"
              .formatted(plan.id(), kept.orElseThrow().dataDir()),
          "the next plan reads it: fireweed recover cancel REPO; then this command on each machine");
    }
  }

  private boolean wasNeverUsed(Plan earlier, MemberDir built) throws IOException {
    if (earlier.hasReplaced() && !earlier.has(Step.CANCELLED, "")) {
      return false;
    }
    // A member without a quorum takes writes too, once it is forced.
    Optional<Long> revision = findRevision(built);
    return revision.isEmpty()
        ? !earlier.hasReplaced()
        : revision.equals(earlier.findVerdict().map(Verdict::startRevision))
            && !hasChangedUsers(earlier, built);
  }

  /// Changes of users and roles do not raise the revision.
  private boolean hasChangedUsers(Plan earlier, MemberDir built) throws IOException {
    Stopped stopped = new Stopped(built, earlier.findClusterId(), node.directories().logEnd(built));
    if (!changedUsers.containsKey(stopped)) {
      changedUsers.put(
          stopped,
          node.dbOperations().hasLaterUsers(built, earlier, earlier.findVerdict().orElseThrow()));
    }
    return changedUsers.getOrDefault(stopped, false);
  }

  /// Refuses the directory of a new cluster without backups, if the cluster that it has replaced
  /// was backed up since: its higher revisions do not make it the later one.
  public void requireNotOutlived() throws IOException {
    Optional<Plan> maker = node.findUnsaved();
    if (maker.isEmpty()
        || plan.opening().at().isPresent()
        || node.options().directory() != NodeOptions.Directory.ASK
        || !findCluster(find()).equals(maker.get().findClusterId())
        || new RestartedMembers(node, maker.get()).findBackedUp().isEmpty()) {
      return;
    }
    throw new RefusedException(
        Code.DATA_DIR_OF_OTHER_CLUSTER,
        node.machine().place().dataDir()
            + " belongs to the cluster of plan "
            + maker.get().id()
            + ", but there is a later backup of the cluster that it replaced; both may have taken writes",
        "for the cluster of the backups, run the command again with --directory ignore, which leaves this directory's writes out; for this directory's, with --directory use, which loses the other's");
  }

  /// {@return the plan with which a directory's cluster was abandoned} Nothing if the current plan
  /// restores that cluster's backups.
  private Optional<Plan> findGivenUp(Optional<MemberDir> place) throws IOException {
    Optional<Long> cluster = findCluster(place);
    Optional<Plan> maker = node.plans().findAbandoned(cluster);
    return maker.isPresent()
            && node.generationOf(plan).folders().stream()
                .noneMatch(folder -> folder.findClusterId().equals(cluster))
        ? maker
        : Optional.empty();
  }

  /// Refuses the directory of a cluster that was given up with its writes.
  public void requireNotGivenUp() throws IOException {
    Optional<Plan> maker = findGivenUp(find());
    if (maker.isPresent()
        && plan.opening().at().isEmpty()
        && node.options().directory() == NodeOptions.Directory.ASK) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          node.machine().place().dataDir()
              + " belongs to the cluster that was given up with plan "
              + maker.get().id()
              + node.directories()
                  .findMovedAside(maker.get().id())
                  .map(kept -> "; the one before it is kept as " + kept.dataDir())
                  .orElse(""),
          "move this directory to another disk, and put the old one back, if there is one. Or run the command again with --directory ignore, which leaves the writes of both out; or with --directory use, to have the given-up writes after all");
    }
  }

  /// Refuses a directory that has more than this machine has reported.
  public void requireAsReported() throws IOException {
    Report report = plan.reports().get(memberName);
    requireNoUnreportedCluster(report == null ? 0 : report.trace().cluster());
    if (report != null && counts(Optional.of(node.machine().place()))) {
      long end = node.directories().logEnd();
      if (end > report.logEnd()) {
        throw new RefusedException(
            Code.DATA_DIR_HAS_MORE_WRITES,
            "the log in "
                + node.machine().place().walDir()
                + " ends at entry "
                + end
                + ", but this machine has reported "
                + report.logEnd()
                + ": the old member has run since, or its disk was not there",
            plan.findClusterId().filter(node.backups().catalog()::hasBackupsOf).isPresent()
                ? "the new cluster has backups by now, so a new plan would lack that disk too; "
                    + LeftoverDirectory.howToSalvage(node.machine().place())
                    + ". To go on, and lose them: --directory ignore"
                : "to get those writes too: fireweed recover cancel REPO; stop every member; then this command on each machine. To go on, and lose them: --directory ignore");
      }
    }
  }

  /// A temporary cluster may have run here during the outage, or while the plan was waiting.
  private void requireNoUnreportedCluster(long reported) throws IOException {
    MemberDir place = node.machine().place();
    Optional<Long> own = plan.findClusterId();
    Optional<Long> unknown =
        findCluster(Optional.of(place))
            .filter(
                id ->
                    id != reported
                        && !plan.opening().oldClusters().contains(id)
                        && !own.equals(Optional.of(id)));
    if (unknown.isPresent() && isWanted() && hasOwnWrites(place)) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "%s is unknown to plan %s: it belongs to cluster %s, and has writes of its own"
              .formatted(place.dataDir(), plan.id(), new ClusterId(unknown.get())),
          "look at them: fireweed ls "
              + ShellWord.of(place.dataDir())
              + ". To go on, and leave them out, add --directory ignore. If that cluster is to stay: fireweed recover cancel REPO");
    }
  }

  /// Refuses an empty directory beside one of this member that has more than the backups.
  public void requireNoneElsewhere(long savedRevision) throws IOException {
    if (findCluster(find()).isEmpty()) {
      for (MemberDir other : neighbours()) {
        if (!isPutAside(other)) {
          requireNotFurther(other, savedRevision);
        }
      }
    }
    Optional<Path> log =
        isWanted() && node.options().directory() == NodeOptions.Directory.ASK && find().isEmpty()
            ? node.directories().findStrayLog()
            : Optional.empty();
    if (log.isPresent()) {
      throw misplacedLog(log.get());
    }
  }

  private RefusedException misplacedLog(Path found) {
    return new RefusedException(
        Code.NEWER_DATA_DIR_NEARBY,
        "%s has no log of %s, but there is one in %s, which may have the newest writes"
            .formatted(node.machine().place().walDir(), memberName, found),
        "move it back, and run the command again; or add --directory use, which loses the writes that only it holds");
  }

  private void requireNotFurther(MemberDir other, long reached) throws IOException {
    if (node.options().directory() != NodeOptions.Directory.ASK) {
      return;
    }
    if (NearbyDirectories.isLoneLog(other)
        && node.isRecent(other)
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
              + node.machine().place().dataDir()
              + " and the backups give only "
              + reached,
          "if that is this member's, set member.data-dir as etcd's --data-dir, or move it back. Else run the command again with --directory use, which loses the writes that only it holds");
    }
  }

  /// {@return the report on this machine's best directory}
  ///
  /// A join may have put the member aside for a cluster that had started empty.
  public Report report(Optional<String> stopped, long savedRevision) throws IOException {
    Optional<MemberDir> place = find();
    Report own = node.dbOperations().report(plan, place, stopped);
    Report best = own;
    for (MemberDir other : neighbours()) {
      if (place.equals(Optional.of(other))
          || (own.witness().isPresent()
              && findCluster(place).equals(findCluster(Optional.of(other)))
              && node.directories().logEnd(other) <= own.logEnd())) {
        continue;
      }
      long reached = best.whole().revision();
      if (node.options().directory() == NodeOptions.Directory.ASK
          && node.isRecent(other)
          && findRevision(other).isEmpty()) {
        best =
            best.told(
                best.disk(),
                List.of(other.dataDir() + " cannot be read, and may have later revisions"));
      } else if (!isPutAside(other)) {
        requireNotFurther(other, reached);
      } else if (findRevision(other).orElse(0L) > reached) {
        Report kept = node.dbOperations().report(plan, Optional.of(other), stopped);
        best =
            kept.whole().revision() > reached
                ? kept.told(StoredSentences.keptAs(other.dataDir(), kept.disk()), own.doubts())
                : best.told(best.disk(), List.of(other.dataDir() + " " + StoredSentences.UNUSED));
      }
    }
    requireNoUnknownClusterAhead(
        place, best.whole().equals(own.whole()) ? savedRevision : best.whole().revision());
    requireNoStray(Math.max(savedRevision, best.whole().revision()));
    return isWanted() ? new EarlierReports(node, plan).orBest(best, memberName) : best;
  }

  private void requireNoStray(long reached) throws IOException {
    Optional<StrayDb> stray =
        isWanted() && node.options().directory() == NodeOptions.Directory.ASK
            ? node.directories()
                .findStray(plan.opening().oldVoters())
                .filter(db -> db.revision() > reached)
            : Optional.empty();
    if (stray.isPresent()) {
      throw new RefusedException(
          Code.NEWER_DATA_DIR_NEARBY,
          "%s is a db at revision %d, but the data directory and the backups reach only %d"
              .formatted(stray.get().file(), stray.get().revision(), reached),
          "if that is this member's, move it back to %s, with its own log or none, and run the command again. Else add --directory use, which loses the writes that only it holds"
              .formatted(node.machine().place().db()));
    }
  }

  /// {@return where a voter's whole log ends, if it has all of the segments and not all of the
  /// ticks}
  public Optional<Long> findEndBeforeTicks(Report report, Peer voter, BackupView.Saved saved)
      throws IOException {
    if (saved.revision() == saved.membersRevision()
        || report.witness().isPresent()
        || !report.doubts().isEmpty()
        || plan.opening().at().isPresent()
        || node.options().directory() == NodeOptions.Directory.IGNORE) {
      return Optional.empty();
    }
    Optional<MemberDir> place = find();
    return place.isPresent()
            && node.directories()
                .findIdentity(place.get())
                .filter(
                    identity ->
                        identity.nodeId() == voter.id()
                            && plan.opening().oldClusters().contains(identity.clusterId()))
                .isPresent()
        ? findRevision(place.get())
            .filter(end -> end >= saved.membersRevision() && end < saved.revision())
        : Optional.empty();
  }

  /// {@return whether a Fireweed command has set a directory aside for a known reason}
  ///
  /// The reason is unknown if the repository knows neither the plan nor the cluster, and the
  /// directory is ahead of both the backups and the data directory.
  private boolean isPutAside(MemberDir other) throws IOException {
    Optional<String> tag = NearbyDirectories.findTag(other);
    if (tag.isEmpty()
        || tag.get().equals(Directories.JOIN_TAG)
        || node.plans().all().stream().map(Plan::id).anyMatch(tag.get()::equals)
        || findCluster(Optional.of(other))
            .map(plan.opening().oldClusters()::contains)
            .orElse(true)) {
      return tag.isPresent();
    }
    long there = findRevision(other).orElse(0L);
    Optional<MemberDir> own = node.directories().findRemains();
    return there <= node.generationOf(plan).lastRevision()
        || (own.isPresent() && there <= findRevision(own.get()).orElse(0L));
  }

  /// {@return the other directories here that may be this member's}
  public List<MemberDir> neighbours() throws IOException {
    List<MemberDir> found = new ArrayList<>();
    if (plan.opening().at().isPresent()) {
      return found;
    }
    for (MemberDir other : node.nearbyDirectories()) {
      if (!isSettled(other)
          && findGivenUp(Optional.of(other)).isEmpty()
          && isOwn(other)
          && !node.directories().isInUse(other)) {
        found.add(other);
      }
    }
    return found;
  }

  /// {@return whether a directory was set aside for a cluster that has run in its place}
  private boolean isSettled(MemberDir other) throws IOException {
    for (Plan earlier : node.plans().all()) {
      if (NearbyDirectories.findTag(other).equals(Optional.of(earlier.id()))) {
        return earlier.hasReplaced() && !earlier.id().equals(plan.id());
      }
    }
    // A repository that does not know its plan may be an old copy, or the other of two.
    return NearbyDirectories.findTag(other)
            .filter(tag -> !tag.equals(Directories.JOIN_TAG))
            .isPresent()
        && (!node.isRecent(other) || hasReportedUnknownCluster());
  }

  /// {@return whether `--directory use` has brought in a cluster that the repository does not know}
  private boolean hasReportedUnknownCluster() throws IOException {
    return node.options().directory() == NodeOptions.Directory.USE
        && Optional.ofNullable(plan.reports().get(memberName))
            .map(report -> report.trace().cluster())
            .filter(id -> id != 0 && !plan.opening().oldClusters().contains(id))
            .isPresent();
  }

  private boolean isOwn(MemberDir other) throws IOException {
    Directories directories = node.directories();
    Optional<WalMetadata> identity = directories.findIdentity(other);
    List<Peer> voters = plan.opening().oldVoters();
    String name = node.machine().name();
    if (identity
        .filter(found -> plan.opening().oldClusters().contains(found.clusterId()))
        .isPresent()) {
      return node.plans()
              .replaced()
              .getOrDefault(identity.get().clusterId(), plan)
              .id()
              .equals(plan.id())
          && voters.stream()
              .noneMatch(
                  voter -> voter.id() == identity.get().nodeId() && !voter.name().equals(name));
    }
    // A db without its log, or another cluster in which this member has taken writes.
    return !isPutAside(other)
        && node.isRecent(other)
        && !findCluster(Optional.of(other)).equals(plan.findClusterId().or(() -> Optional.of(0L)))
        && directories.findVoters(other).stream()
            .anyMatch(
                one ->
                    voters.stream()
                        .anyMatch(
                            voter ->
                                voter.name().equals(name)
                                    && voter.peerUrls().equals(one.peerUrls())))
        && hasOwnWrites(other);
  }

  private boolean hasOwnWrites(MemberDir place) throws IOException {
    return findExtent(place)
        .orElse(Revisions.EMPTY)
        .isBeyond(
            Revisions.atStartOf(
                findCluster(Optional.of(place)).orElse(0L), node.backups().catalog()));
  }

  /// Refuses to ignore the directory of an unknown cluster that is ahead of the backups.
  private void requireNoUnknownClusterAhead(Optional<MemberDir> place, long savedRevision)
      throws IOException {
    Optional<Long> unknown =
        findCluster(place).filter(id -> !plan.opening().oldClusters().contains(id));
    if (unknown.isEmpty()
        || plan.opening().at().isPresent()
        || node.options().directory() != NodeOptions.Directory.ASK) {
      return;
    }
    long revision = findRevision(place.orElseThrow()).orElse(0L);
    if (revision > savedRevision) {
      Optional<RestoreRecord> restore =
          RecoveryRecords.Restored.find(node.backups().catalog(), unknown.get())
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

  /// {@return whether a directory may belong to a cluster that the plan replaces} A db without its
  /// log has no cluster id.
  public boolean counts(Optional<MemberDir> place) throws IOException {
    Optional<Long> cluster = findCluster(place);
    return isWanted()
        && place.isPresent()
        && (cluster.isPresent()
            ? plan.opening().oldClusters().contains(cluster.get())
            : node.directories().hasRemains(place.get()));
  }

  /// {@return whether the data directory is a new cluster's by now, has taken writes, and is
  /// stopped}
  public boolean hasRunIn(long cluster, long startRevision) throws IOException {
    MemberDir place = node.machine().place();
    return findCluster(Optional.of(place)).equals(Optional.of(cluster))
        && !node.directories().isInUse()
        && findRevision(place).orElse(0L) > startRevision;
  }

  /// {@return whether this recovery uses the writes on this machine's disk at all}
  public boolean isWanted() {
    return plan.opening().at().isEmpty()
        && node.options().directory() != NodeOptions.Directory.IGNORE;
  }

  /// {@return how far a directory is with all of its log; nothing if that cannot be read}
  public Optional<Long> findRevision(MemberDir place) throws IOException {
    return findExtent(place).map(Revisions::revision);
  }

  private Optional<Revisions> findExtent(MemberDir place) throws IOException {
    if (node.directories().isInUse(place)) {
      return node.dbOperations().findExtent(place, UncommittedTail.KEEP);
    }
    Stopped stopped =
        new Stopped(place, findCluster(Optional.of(place)), node.directories().logEnd(place));
    if (!extents.containsKey(stopped)) {
      extents.put(stopped, node.dbOperations().findExtent(place, UncommittedTail.KEEP));
    }
    return extents.getOrDefault(stopped, Optional.empty());
  }

  public Optional<Long> findCluster(Optional<MemberDir> place) throws IOException {
    return place.isEmpty()
        ? Optional.empty()
        : node.directories().findIdentity(place.get()).map(WalMetadata::clusterId);
  }
}
