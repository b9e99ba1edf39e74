package io.fireweed.recovery.node;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Report;
import io.fireweed.recovery.plan.Step;
import io.fireweed.recovery.plan.Verdict;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Sees to it that no write in this machine's old directory is passed over in silence.
final class OldDirectory {
  private final Node node;
  private final Plan plan;
  private final String seat;

  /// Each takes a salvage.
  private final Map<Stopped, Optional<Long>> revisions;

  /// A directory as it was left. A member that runs on it lengthens its log.
  private record Stopped(MemberDir place, Optional<Long> cluster, long logEnd) {}

  OldDirectory(Node node, Plan plan, String seat) {
    this(node, plan, seat, new HashMap<>());
  }

  private OldDirectory(Node node, Plan plan, String seat, Map<Stopped, Optional<Long>> revisions) {
    this.node = node;
    this.plan = plan;
    this.seat = seat;
    this.revisions = revisions;
  }

  /// {@return this for another seat, with what it has read}
  OldDirectory as(String other) {
    return new OldDirectory(node, plan, other, revisions);
  }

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
    if (earlier.hasReplaced() && !earlier.has(Step.CANCELLED, "")) {
      return false;
    }
    // A member without a quorum takes writes too, once it is forced.
    Optional<Long> revision = findRevision(built);
    return revision.isEmpty()
        ? !earlier.hasReplaced()
        : revision.equals(earlier.findVerdict().map(Verdict::startRevision));
  }

  /// Refuses the directory of a new cluster without backups, if the cluster that it has replaced
  /// was backed up since: its higher revisions do not make it the later one.
  void requireNotOutlived() throws IOException {
    Optional<Plan> maker = node.findUnsaved();
    if (maker.isEmpty()
        || plan.opening().at().isPresent()
        || node.orders().directory() != Orders.Directory.ASK
        || !findCluster(find()).equals(maker.get().findClusterId())
        || new Revival(node, maker.get()).findBackedUp().isEmpty()) {
      return;
    }
    throw new RefusedException(
        node.machine().place().dataDir()
            + ": expected the last cluster that ran, found that of plan "
            + maker.get().id()
            + ", and a later backup of the cluster that it replaced; both may have taken writes",
        "for the cluster of the backups, run the command again with --directory ignore, which leaves this directory's writes out; for this directory's, with --directory use, which loses the other's");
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
            "to get those writes too: fireweed recover cancel REPO; stop every member; then this command on each machine. To go on, and lose them: --directory ignore");
      }
    }
  }

  /// Refuses an empty directory beside one of this member that has more than the backups.
  void requireNoneElsewhere(long savedRevision) throws IOException {
    if (findCluster(find()).isEmpty()) {
      for (MemberDir other : neighbours().stream().filter(one -> !isOfJoin(one)).toList()) {
        requireNotFurther(other, savedRevision);
      }
    }
  }

  private void requireNotFurther(MemberDir other, long reached) throws IOException {
    if (node.orders().directory() != Orders.Directory.ASK) {
      return;
    }
    long revision = findRevision(other).orElse(0L);
    if (revision > reached) {
      throw new RefusedException(
          "member.data-dir expected the newest directory of "
              + seat
              + ", found that "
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
  Report report(Optional<String> stopped, long savedRevision) throws IOException {
    Optional<MemberDir> place = find();
    Report own = node.workshop().report(plan, place, stopped);
    Report best = own;
    for (MemberDir other : neighbours()) {
      if (own.witness().isPresent() && node.directories().logEnd(other) <= own.logEnd()) {
        continue;
      }
      long reached = best.whole().revision();
      if (node.orders().directory() == Orders.Directory.ASK && findRevision(other).isEmpty()) {
        best =
            best.told(
                best.disk(),
                List.of(other.dataDir() + " cannot be read, and may have later revisions"));
      } else if (!isOfJoin(other)) {
        requireNotFurther(other, reached);
      } else if (findRevision(other).orElse(0L) > reached) {
        Report kept = node.workshop().report(plan, Optional.of(other), stopped);
        best =
            kept.whole().revision() > reached
                ? kept.told("kept as " + other.dataDir() + ", " + kept.disk(), own.doubts())
                : best.told(
                    best.disk(),
                    List.of(other.dataDir() + " has later revisions, and is not used"));
      }
    }
    if (best.whole().equals(own.whole())) {
      requireNoFurtherStranger(place, savedRevision);
    }
    return best;
  }

  /// {@return where a voter's whole log ends, if it has all of the segments and not all of the
  /// ticks}
  Optional<Long> findEndBeforeTicks(Report report, Peer voter, BackupView.Saved saved)
      throws IOException {
    if (saved.revision() == saved.membersRevision()
        || report.witness().isPresent()
        || !report.doubts().isEmpty()
        || plan.opening().at().isPresent()
        || node.orders().directory() == Orders.Directory.IGNORE) {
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

  private static boolean isOfJoin(MemberDir other) {
    return String.valueOf(other.dataDir().getFileName())
        .matches("(.*\\.)?" + Directories.BEFORE + Directories.JOIN_TAG + "(-\\d+)?");
  }

  /// {@return the other directories here that may be this member's}
  private List<MemberDir> neighbours() throws IOException {
    List<MemberDir> found = new ArrayList<>();
    if (plan.opening().at().isPresent()) {
      return found;
    }
    Directories directories = node.directories();
    Map<Long, Plan> replaced = node.plans().replaced();
    for (MemberDir other : directories.neighbours()) {
      boolean isOwn =
          directories
              .findIdentity(other)
              .filter(
                  identity ->
                      plan.opening().oldClusters().contains(identity.clusterId())
                          && replaced
                              .getOrDefault(identity.clusterId(), plan)
                              .id()
                              .equals(plan.id())
                          && plan.opening().oldVoters().stream()
                              .noneMatch(
                                  voter ->
                                      voter.id() == identity.nodeId()
                                          && !voter.name().equals(node.machine().name())))
              .isPresent();
      if (isOwn && !directories.isInUse(other)) {
        found.add(other);
      }
    }
    return found;
  }

  /// Refuses to pass over a cluster that has gone further than the repository knows.
  private void requireNoFurtherStranger(Optional<MemberDir> place, long savedRevision)
      throws IOException {
    Optional<Long> stranger =
        findCluster(place).filter(id -> !plan.opening().oldClusters().contains(id));
    if (stranger.isEmpty()
        || plan.opening().at().isPresent()
        || node.orders().directory() != Orders.Directory.ASK) {
      return;
    }
    long revision = findRevision(place.orElseThrow()).orElse(0L);
    if (revision > savedRevision) {
      throw new RefusedException(
          place.orElseThrow().dataDir()
              + ": expected a cluster of these backups, which reach revision "
              + savedRevision
              + ", found "
              + new ClusterId(stranger.get())
              + " at revision "
              + revision,
          "correct repository: if it names an old copy. If that cluster was restored from this data, run the command again with --directory use; else with --directory ignore, which leaves its writes out");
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
    List<String> missing = onDisk(place, isLate);
    Optional<Verdict> verdict = plan.findVerdict();
    if (verdict.isPresent()) {
      new Successors(node).findMissing(plan, verdict.get()).ifPresent(missing::add);
    }
    return missing;
  }

  /// {@return the same without what only the other repository has}
  List<String> onDisk(Optional<MemberDir> place, boolean isLate) throws IOException {
    List<String> missing = new ArrayList<>(beyond(place, isLate));
    for (MemberDir other : isLate ? neighbours() : List.<MemberDir>of()) {
      if (!place.equals(Optional.of(other))) {
        missing.addAll(beyond(Optional.of(other), isLate));
      }
    }
    Optional<Verdict> verdict = plan.findVerdict();
    if (verdict.isPresent()) {
      if (isLate && place.isPresent() && isNeededAndUnread(place.get())) {
        missing.add(
            "the old directory came too late for the point, and cannot be read alone; it may have later writes; "
                + howToSalvage(place.get()));
      }
      if (missing.isEmpty() && counts(place) && isUncompared(verdict.get(), isLate)) {
        findOtherWrites(place.orElseThrow(), verdict.get()).ifPresent(missing::add);
      }
      if (missing.isEmpty() && counts(place) && successor(place).id().equals(plan.id())) {
        findBeyondRestore(place.orElseThrow(), verdict.get()).ifPresent(missing::add);
      }
    }
    return missing;
  }

  /// {@return whether a directory may have writes that the point lacks, and cannot tell}
  private boolean isNeededAndUnread(MemberDir old) throws IOException {
    Optional<MemberDir> place = Optional.of(old);
    boolean mayBeOld =
        findCluster(place).isPresent()
            ? counts(place) && successor(place).id().equals(plan.id())
            : isWanted() && node.directories().hasRemains(old);
    return mayBeOld
        && !Verdict.hasQuorumOfLogs(plan.reports().values(), plan.opening().oldVoters().size())
        && findRevision(old).isEmpty();
  }

  /// {@return what a directory has beyond the newest backup, from which the point's cluster was
  /// made}
  ///
  /// `fireweed restore` knows no disks.
  private Optional<String> findBeyondRestore(MemberDir old, Verdict verdict) throws IOException {
    long cluster = findCluster(Optional.of(old)).orElseThrow();
    Optional<RestoreRecord> restore =
        node.restoresFrom(cluster).stream()
            .filter(
                record ->
                    record.revision() < record.startRevision()
                        && record.startRevision() <= verdict.offer().revision()
                        && record.revision() >= record.reached()
                        && record.clusterId() != cluster)
            .max(Comparator.comparingLong(RestoreRecord::revision));
    return restore.isEmpty()
        ? Optional.empty()
        : findRevision(old)
            .filter(
                revision ->
                    revision > restore.get().revision() && revision < restore.get().startRevision())
            .map(
                revision ->
                    "the old directory is at revision %d, and the cluster was restored from revision %d; %s"
                        .formatted(revision, restore.get().revision(), howToSalvage(old)));
  }

  /// {@return whether the reports could not show that the point goes on from this machine's disk}
  ///
  /// They tell the changes of recent revisions only, and none that a compaction has taken.
  private boolean isUncompared(Verdict verdict, boolean isLate) throws IOException {
    Report own = plan.reports().get(seat);
    Report source = plan.reports().get(verdict.source());
    if (isLate || own == null || source == null) {
      return true;
    }
    return !seat.equals(verdict.source())
        && own.committed().revision() > own.committed().last().to()
        && own.witness().isPresent()
        && !own.trace().isComparable(source.trace(), own.committed().revision());
  }

  /// {@return why the point may lack writes that a directory has committed}
  private Optional<String> findOtherWrites(MemberDir old, Verdict verdict) throws IOException {
    try {
      return node.workshop().hasOtherWrites(old, plan, verdict)
          ? Optional.of(
              "the old directory has committed other writes than the point has, as after --force-new-cluster, or later changes of users; "
                  + howToSalvage(old))
          : Optional.empty();
    } catch (CorruptException | NotFoundException expired) {
      node.patience()
          .say(
              "warning: "
                  + old.dataDir()
                  + " could not be compared with the point: "
                  + expired.getMessage());
      return Optional.of(
          "the old directory may have other writes than the point, which can no longer be read; "
              + howToSalvage(old));
    }
  }

  private static String howToSalvage(MemberDir old) {
    return "get its writes with: fireweed salvage "
        + ShellWord.of(old.dataDir())
        + (old.equals(MemberDir.of(old.dataDir()))
            ? ""
            : " --wal-dir " + ShellWord.of(old.walDir()))
        + " --uncommitted keep --output FILE";
  }

  private List<String> beyond(Optional<MemberDir> place, boolean isLate) throws IOException {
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
    return findRevision(old)
        .filter(revision -> revision > reached)
        .map(
            revision ->
                "the old directory is at revision "
                    + revision
                    + ", and came too late for the point "
                    + reached
                    + "; "
                    + howToSalvage(old))
        .stream()
        .toList();
  }

  private boolean counts(Optional<MemberDir> place) throws IOException {
    return isWanted()
        && findCluster(place).filter(plan.opening().oldClusters()::contains).isPresent();
  }

  private boolean isWanted() {
    return plan.opening().at().isEmpty() && node.orders().directory() != Orders.Directory.IGNORE;
  }

  /// {@return how far a directory is with all of its log; nothing if that cannot be read}
  private Optional<Long> findRevision(MemberDir place) throws IOException {
    if (node.directories().isInUse(place)) {
      return node.workshop().findRevision(place, UncommittedTail.KEEP);
    }
    Stopped stopped =
        new Stopped(place, findCluster(Optional.of(place)), node.directories().logEnd(place));
    Optional<Long> revision = revisions.getOrDefault(stopped, Optional.empty());
    if (!revisions.containsKey(stopped)) {
      revision = node.workshop().findRevision(place, UncommittedTail.KEEP);
      revisions.put(stopped, revision);
    }
    return revision;
  }

  private Optional<Long> findCluster(Optional<MemberDir> place) throws IOException {
    return place.isEmpty()
        ? Optional.empty()
        : node.directories().findIdentity(place.get()).map(WalMetadata::clusterId);
  }
}
