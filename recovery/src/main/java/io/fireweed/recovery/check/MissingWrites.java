package io.fireweed.recovery.check;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.NearbyDirectories;
import io.fireweed.recovery.evidence.EarlierReports;
import io.fireweed.recovery.evidence.LeftoverDirectory;
import io.fireweed.recovery.evidence.LocalBackups;
import io.fireweed.recovery.evidence.OldDirectory;
import io.fireweed.recovery.evidence.RemoteBackups;
import io.fireweed.recovery.evidence.RestartedMembers;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.compare.Policy;
import io.fireweed.restore.compare.Source;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.plan.Verdict;
import io.fireweed.restore.salvage.LogPosition;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Lists the writes that this machine has or knows of, and that the point of a plan lacks.
///
/// A disk is compared with the point if it comes late, if it lies beside the reported one, if the
/// reports do not cover all its new revisions, or if it may have other users. Only its own machine
/// then exits with 3, as it does if the point can no longer be read. The directory of another
/// member is ignored if it cannot be read, or if that member or a majority has reported a whole
/// log.
///
/// However many logs are intact, these count as missing: a directory of another cluster, a backup
/// that this machine remembers and the point lacks, and a disk that is beyond the backup from which
/// `fireweed restore` made the cluster.
public final class MissingWrites {
  private final Node node;
  private final Plan plan;
  private final Verdict verdict;
  private final String memberName;
  private final Arrival arrival;
  private final OldDirectory old;

  /// Whether the point was fixed with this machine's report.
  public enum Arrival {
    IN_TIME,
    LATE
  }

  /// {@return the missing writes on a machine that arrives after the plan has finished}
  public static List<String> ofLate(Node node, Plan plan, Optional<MemberDir> place)
      throws IOException {
    Optional<MissingWrites> late = findLate(node, plan);
    return late.isPresent() ? late.get().all(place) : withoutPoint(node, plan, place);
  }

  /// {@return the missing writes in a data directory that has come back, and in moved directories}
  static List<String> onReturn(Node node, Plan plan) throws IOException {
    Optional<MissingWrites> late = findLate(node, plan);
    Optional<MemberDir> place = Optional.of(node.machine().place());
    return late.isPresent()
        ? late.get().onDisk(place, other -> NearbyDirectories.findTag(other).isEmpty())
        : withoutPoint(node, plan, place);
  }

  private static Optional<MissingWrites> findLate(Node node, Plan plan) throws IOException {
    return plan.findVerdict()
        .map(
            verdict -> new MissingWrites(node, plan, verdict, node.machine().name(), Arrival.LATE));
  }

  private static List<String> withoutPoint(Node node, Plan plan, Optional<MemberDir> old) {
    return old.filter(_ -> node.options().directory() != NodeOptions.Directory.IGNORE).stream()
        .map(
            place ->
                "the old directory may have other writes than the point of plan %s, which was deleted; %s"
                    .formatted(plan.id(), new LeftoverDirectory(node, place).howToSalvage()))
        .toList();
  }

  public MissingWrites(Node node, Plan plan, Verdict verdict, String memberName, Arrival arrival) {
    this.node = node;
    this.plan = plan;
    this.verdict = verdict;
    this.memberName = memberName;
    this.arrival = arrival;
    this.old = new OldDirectory(node, plan, memberName);
  }

  /// @param place what was this machine's data directory
  public List<String> all(Optional<MemberDir> place) throws IOException {
    List<String> missing = onDisk(place, _ -> true);
    long reached = verdict.reachedRevision();
    LocalBackups local = new LocalBackups(node, plan);
    Map<Source, Policy.Check> checks = new EnumMap<>(local.checksAt(reached));
    checks.putAll(new RemoteBackups(node.backups(), node.plans()).checksOf(plan, verdict));
    // Once a directory shows a loss, this machine's backups would only repeat it.
    Policy policy = arrival == Arrival.LATE && missing.isEmpty() ? Policy.BUILD_LATE : Policy.BUILD;
    Map<Source, Lack> lacks = policy.enforce(checks);
    if (missing.isEmpty()
        && !lacks.containsKey(Source.WORK_DIRECTORY)
        && !lacks.containsKey(Source.STANDBY)) {
      local.findUsers(verdict).ifPresent(missing::add);
    }
    local.findBeforeBump(verdict).ifPresent(missing::add);
    if (arrival == Arrival.LATE && place.isPresent()) {
      findUnknownToPlan(place.get()).ifPresent(missing::add);
    }
    new RestartedMembers(node, plan)
        .findSavedBeyondPoint()
        .map(
            saved ->
                "the old cluster has been backed up since the point %d was fixed; see its writes with: fireweed diff REPO@rev:%1$d REPO@rev:%d --history %s"
                    .formatted(reached, saved, ShellWord.of(plan.opening().history())))
        .ifPresent(missing::add);
    lacks.values().forEach(lack -> missing.add(lack.text()));
    return missing;
  }

  /// {@return a note about log entries that raft has replaced} Most elections do that, so it is no
  /// loss. But an election among old copies looks the same.
  public Optional<String> findReplacedEnd(Optional<MemberDir> place) throws IOException {
    Report own = plan.reports().get(memberName);
    Report source = plan.reports().get(verdict.source());
    return place
        .filter(_ -> own != null && source != null && own.hasEndBeyond(source))
        .filter(_ -> verdict.offer().losses().isEmpty() && verdict.droppedRevision() == 0)
        .map(
            kept ->
                "this log ends with writes that a later leader did not have, and they are left out. They were not acknowledged, unless other members ran on old copies; if so, "
                    + new LeftoverDirectory(node, kept).howToSalvage());
  }

  /// A plan that goes back in time gives up only the writes that its operator could know of. The
  /// member of a machine that took no part may have accepted more since.
  private Optional<String> findUnknownToPlan(MemberDir place) throws IOException {
    Optional<Long> cluster =
        old.findCluster(Optional.of(place)).filter(plan.opening().oldClusters()::contains);
    if (plan.opening().at().isEmpty()
        || cluster.isEmpty()
        || node.options().directory() == NodeOptions.Directory.IGNORE) {
      return Optional.empty();
    }
    Optional<Long> made = plan.findClusterId();
    long known =
        node.restores().all().stream()
            .filter(record -> made.equals(Optional.of(record.clusterId())))
            .mapToLong(RestoreRecord::reached)
            .min()
            .orElse(verdict.offer().revision());
    long start = node.startOf(cluster.get());
    List<Peer> voters = node.directories().findVoters(place);
    return old.findRevision(place)
        .filter(revision -> revision > known && revision != start)
        .map(
            revision ->
                "is at revision %d, and the backups reached %d when the plan went back; its cluster may have run since"
                    .formatted(revision, known))
        .or(
            () ->
                Optional.of(
                        "has other members than the plan knew of, as after --force-new-cluster or a recovery that it has missed, and may have writes of its own")
                    .filter(
                        _ ->
                            !voters.isEmpty()
                                && LeftoverDirectory.mayBeForced(
                                    plan.opening().oldVoters(), voters)))
        .map(
            text ->
                "the old directory "
                    + text
                    + "; "
                    + new LeftoverDirectory(node, place).howToSalvage());
  }

  private List<String> onDisk(Optional<MemberDir> place, Predicate<MemberDir> counts)
      throws IOException {
    List<MemberDir> others = new ArrayList<>();
    for (MemberDir other : old.isWanted() ? old.neighbours() : List.<MemberDir>of()) {
      if (counts.test(other) && (place.isEmpty() || !isSame(place.get(), other))) {
        others.add(other);
      }
    }
    List<String> missing = new ArrayList<>();
    if (old.counts(place)) {
      MemberDir own = place.orElseThrow();
      find(own, isUncompared(own)).ifPresent(missing::add);
    }
    for (MemberDir other : others) {
      find(other, node.isRecent(other)).ifPresent(missing::add);
    }
    for (MemberDir other : old.isWanted() ? node.nearbyDirectories() : List.<MemberDir>of()) {
      findOfOtherMember(other).ifPresent(missing::add);
    }
    return missing;
  }

  /// A disk that was rescued from another machine may lie here. It matters only if it is ahead of
  /// the point, because its own machine may have reported the same writes.
  private Optional<String> findOfOtherMember(MemberDir other) throws IOException {
    if (NearbyDirectories.findTag(other).isPresent()
        || Verdict.hasQuorumOfLogs(plan.reports().values(), plan.opening().oldVoters().size())) {
      return Optional.empty();
    }
    Optional<Peer> member =
        node.directories()
            .findIdentity(other)
            .filter(identity -> plan.opening().oldClusters().contains(identity.clusterId()))
            .flatMap(
                identity ->
                    plan.opening().oldVoters().stream()
                        .filter(voter -> voter.id() == identity.nodeId())
                        .findFirst())
            .filter(voter -> !voter.name().equals(node.machine().name()));
    if (member.isEmpty()
        || node.directories().isInUse(other)
        || Optional.ofNullable(plan.reports().get(member.get().name()))
            .flatMap(Report::witness)
            .isPresent()) {
      return Optional.empty();
    }
    long reached = verdict.reachedRevision();
    return old.findRevision(other)
        .filter(revision -> revision > reached && revision < verdict.startRevision())
        .map(
            revision ->
                "a directory of %s lies here at revision %d, beyond the point %d; %s"
                    .formatted(
                        member.get().name(),
                        revision,
                        reached,
                        new LeftoverDirectory(node, other).howToSalvage()));
  }

  private static boolean isSame(MemberDir one, MemberDir other) throws IOException {
    return one.equals(other)
        || (Files.exists(one.memberDir())
            && Files.exists(other.memberDir())
            && Files.isSameFile(one.memberDir(), other.memberDir()));
  }

  private Optional<String> find(MemberDir place, boolean isToCompare) throws IOException {
    Plan first = successor(place);
    boolean isOfThisPlan = first.id().equals(plan.id());
    Optional<String> found =
        arrival == Arrival.LATE || !isOfThisPlan ? findBeyond(place, first) : Optional.empty();
    if (found.isEmpty() && isOfThisPlan) {
      found = findUnread(place);
    }
    if (found.isEmpty() && isOfThisPlan) {
      found = findBeyondRestore(place);
    }
    if (found.isEmpty() && isOfThisPlan) {
      found = findBelowBump(place);
    }
    if (found.isEmpty() && isToCompare) {
      found = findOtherWrites(place);
    }
    return found.map(
        text ->
            "the old directory " + text + "; " + new LeftoverDirectory(node, place).howToSalvage());
  }

  /// {@return the first plan that has replaced a directory's cluster; else this one}
  private Plan successor(MemberDir place) throws IOException {
    Optional<Long> cluster = old.findCluster(Optional.of(place));
    for (Plan earlier : node.plans().all()) {
      if (earlier.hasReplaced()
          && cluster.filter(earlier.opening().oldClusters()::contains).isPresent()) {
        return earlier;
      }
    }
    return plan;
  }

  /// @param first the plan at whose point its cluster ended
  private Optional<String> findBeyond(MemberDir place, Plan first) throws IOException {
    Optional<Verdict> then = first.findVerdict();
    if (then.isEmpty() || first.opening().at().isPresent()) {
      return Optional.empty();
    }
    // A point beyond the bump is of a later cluster, and says nothing of this one's revisions.
    long reached =
        Stream.of(then.get(), verdict)
            .mapToLong(Verdict::reachedRevision)
            .filter(revision -> revision < then.get().startRevision())
            .max()
            .orElseThrow();
    long start = node.startOf(old.findCluster(Optional.of(place)).orElse(0L));
    return old.findRevision(place)
        .filter(revision -> revision > reached && revision != start)
        .map(
            revision ->
                "is at revision %d, and came too late for the point %d"
                    .formatted(revision, reached));
  }

  /// An unreadable disk is harmless if a majority has reported whole logs.
  private Optional<String> findUnread(MemberDir place) throws IOException {
    return arrival == Arrival.LATE
            && !Verdict.hasQuorumOfLogs(plan.reports().values(), plan.opening().oldVoters().size())
            && old.findRevision(place).isEmpty()
        ? Optional.of(
            "came too late for the point, and cannot be read alone; it may have later writes")
        : Optional.empty();
  }

  /// {@return the writes of a directory that an earlier restore of the newest backup has missed}
  /// `fireweed restore` does not read the members' disks.
  private Optional<String> findBeyondRestore(MemberDir place) throws IOException {
    long cluster = old.findCluster(Optional.of(place)).orElse(0L);
    Optional<RestoreRecord> restore =
        node.restores().bumpsFrom(cluster, verdict.offer().revision()).stream()
            .filter(RestoreRecord::isOfNewestPoint)
            .max(Comparator.comparingLong(RestoreRecord::revision));
    return restore.isEmpty()
        ? Optional.empty()
        : old.findRevision(place)
            .filter(
                revision ->
                    revision > restore.get().revision() && revision < restore.get().startRevision())
            .map(
                revision ->
                    "is at revision %d, and the cluster was restored from revision %d"
                        .formatted(revision, restore.get().revision()));
  }

  /// {@return the unsaved writes of a directory, if the point's disk was bumped under the same
  /// cluster id} The bump has compacted the revisions by which the two could be compared.
  private Optional<String> findBelowBump(MemberDir place) throws IOException {
    Report source = plan.reports().get(verdict.source());
    long bump = source == null ? 0 : source.trace().traits().bumpRevision();
    if (source == null
        || bump == 0
        || !old.findCluster(Optional.of(place)).equals(Optional.of(source.trace().cluster()))) {
      return Optional.empty();
    }
    return old.findRevision(place)
        .filter(revision -> revision > verdict.offer().last().to() && revision < bump)
        .map(
            revision ->
                "is at revision %d, and may have writes that the point lacks: that is from %s, which was restored with a bump to %d"
                    .formatted(revision, verdict.source(), bump));
  }

  /// {@return whether the reports cannot prove that the point continues a directory} They have
  /// digests only of recent revisions that are not compacted.
  private boolean isUncompared(MemberDir place) throws IOException {
    Report own = plan.reports().get(memberName);
    Report source = plan.reports().get(verdict.source());
    if (arrival == Arrival.LATE
        || own == null
        || source == null
        || StoredSentences.isOfKeptDirectory(own)
        || own.trace().cluster() != old.findCluster(Optional.of(place)).orElse(0L)) {
      return true;
    }
    if (StoredSentences.hasLossOf(verdict, memberName)) {
      return false;
    }
    boolean adds = own.committed().revision() > own.committed().last().to();
    // A disk behind the backups offers those, and may be the source without being in the point.
    boolean isBehind = own.whole().end().equals(LogPosition.START);
    // A db without its log, or another log, may have come after the report.
    return own.trace().cluster() == 0
        || (isBehind && !own.trace().traits().users().isEmpty())
        || node.directories().logEnd(place) != own.logEnd()
        || own.trace().traits().authRevision() > source.trace().traits().loggedAuthRevision()
        || own.trace().traits().mayHaveOtherUsersThan(source.trace().traits())
        || (!memberName.equals(verdict.source())
            && (!own.doubts().isEmpty()
                || own.trace().traits().isForced()
                || (adds && !isComparable(own, source))))
        || mayBeForced(place)
        || mayPredateRestore(place, own.trace().cluster());
  }

  /// Disks that have diverged may accept the same write again, so their last revision proves too
  /// little.
  private boolean isComparable(Report own, Report source) throws IOException {
    long saved = EarlierReports.findCompared(plan, memberName).orElse(own.committed().last().to());
    long last = own.committed().revision();
    return own.trace().isComparable(source.trace(), Math.min(saved + 1, last), last);
  }

  /// A report does not compare what lies before a bump.
  private boolean mayPredateRestore(MemberDir place, long cluster) throws IOException {
    return !successor(place).id().equals(plan.id())
        || node.backups().catalog().hasSeveralClusters(cluster)
        || !node.restores().bumpsFrom(cluster, verdict.offer().revision()).isEmpty();
  }

  /// {@return whether the point may come from a member that was forced out of this cluster}
  private boolean mayBeForced(MemberDir place) throws IOException {
    List<Peer> voters =
        Optional.ofNullable(plan.reports().get(verdict.source()))
            .map(report -> report.trace().voters())
            .filter(some -> !some.isEmpty())
            .orElse(plan.opening().oldVoters());
    return LeftoverDirectory.mayBeForced(node.directories(), place, voters);
  }

  private Optional<String> findOtherWrites(MemberDir place) throws IOException {
    try {
      return compareWithPoint(place).map(MissingWrites::describe);
    } catch (CorruptException | NotFoundException | RefusedException expired) {
      node.waiter()
          .warnSkipped(
              place.dataDir()
                  + " could not be compared with the point: "
                  + FailureText.of(expired));
      return Optional.of("may have other writes than the point, which can no longer be read here");
    }
  }

  private Optional<LeftoverDirectory.Difference> compareWithPoint(MemberDir place)
      throws IOException {
    try (DbOperations.Later point = node.dbOperations().later(plan, verdict)) {
      return compare(place, point);
    } catch (RefusedException refusal) {
      if (refusal.code().equals(Optional.of(Code.KEYS_NEEDED)) && plan.hasReplaced()) {
        return compareWithCluster(place, refusal);
      }
      throw refusal;
    }
  }

  /// Most machines have only the keys for writing, so an encrypted point is no sign of a loss. The
  /// plan's cluster still has every key and user of the point that nobody has changed since.
  private Optional<LeftoverDirectory.Difference> compareWithCluster(
      MemberDir place, RefusedException encrypted) throws IOException {
    Optional<Long> made = plan.findClusterId();
    try (ClientProbe probe = node.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
      Optional<ClientProbe.Responder> serving =
          probe.findServing(id -> made.equals(Optional.of(id)));
      if (serving.isEmpty()) {
        // Waiting does not help if a restore has replaced the plan's cluster in turn.
        throw probe.findServing(id -> !made.equals(Optional.of(id))).isPresent()
            ? encrypted
            : new UnavailableException(
                Code.NO_QUORUM,
                "cannot look for missing writes in %s: the restore point is encrypted, and the recovered cluster does not answer; that directory is unchanged"
                    .formatted(place.dataDir()),
                "run the command again once the cluster has a quorum, or name the recovery kit with --identity");
      }
      try (DbOperations.Later cluster = node.dbOperations().later(plan, verdict, serving.get())) {
        Optional<LeftoverDirectory.Difference> difference = compare(place, cluster);
        node.waiter()
            .warnSkipped(
                "%s was compared with the running cluster, because the restore point cannot be read without the recovery kit; keys and users that have changed since the recovery were not fully checked"
                    .formatted(place.dataDir()));
        return difference;
      }
    }
  }

  private Optional<LeftoverDirectory.Difference> compare(MemberDir place, DbOperations.Later later)
      throws IOException {
    return new LeftoverDirectory(node, place)
        .findLack(
            later,
            mayBeForced(place),
            plan.has(Step.DROP, "") ? UncommittedTail.DROP : UncommittedTail.KEEP);
  }

  private static String describe(LeftoverDirectory.Difference lack) {
    String forced = "may have writes that were lost with --force-new-cluster: ";
    return switch (lack) {
      case AHEAD, DIFFERS ->
          "has committed other writes than the point has, as after --force-new-cluster or a start on old or empty directories";

      case USERS -> "has changes of users or roles that the point lacks";
      case USERS_CHANGED -> forced + "users or roles were changed since";
      case LOGGED -> forced + "the point lacks the end of its log";
      case COMPACTED -> forced + "its last revisions are compacted in the point";
      case DAMAGED -> forced + "it is damaged";
    };
  }
}
