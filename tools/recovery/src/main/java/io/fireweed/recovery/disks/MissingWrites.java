package io.fireweed.recovery.disks;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.evidence.LocalBackups;
import io.fireweed.recovery.evidence.RemoteBackups;
import io.fireweed.recovery.evidence.RestartedMembers;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.compare.Policy;
import io.fireweed.restore.compare.Source;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Lists the writes that this machine has or knows of, and that the restore point of a recovery
/// plan lacks. Each machine examines the backups that it can reach, and these directories on its
/// own disks:
///
/// - Its old data directory is compared with the point, unless the machines' disk reports already
///   show whether the point has its keys, etcd users and roles. A report that came after the point
///   was chosen shows nothing.
/// - Other directories of its member are compared with the point if they were written at most a
///   week before the last backup. Older ones are judged only by their revision.
/// - A directory of another member counts if its revision is beyond the point, unless that member
///   or a majority of the voters has reported an intact log.
///
/// If a comparison is needed and the point can no longer be read, a possible loss is listed.
///
/// Even with a majority of intact logs, writes count as missing if they are in a directory of
/// another cluster, in a backup that this machine remembers, or on a disk that is beyond the backup
/// from which `fireweed restore` made the cluster.
public final class MissingWrites {
  private final CommandContext context;
  private final Plan plan;
  private final RecoveryPoint point;
  private final OldDirectory old;
  private final PointTarget target;

  /// Whether this machine's disk report arrived before the restore point was chosen.
  public enum Arrival {
    IN_TIME,
    LATE
  }

  public MissingWrites(
      CommandContext context, Plan plan, RecoveryPoint point, String memberName, Arrival arrival) {
    this.context = context;
    this.plan = plan;
    this.point = point;
    this.old = new OldDirectory(context, plan, memberName);
    this.target = new PointTarget(context, plan, point, memberName, arrival == Arrival.LATE);
  }

  /// Lists the writes that a recovered cluster lacks, on a machine that joins only after the
  /// recovery plan has finished.
  public static List<Advice> ofLate(CommandContext context, Plan plan, Optional<MemberDir> place)
      throws IOException {
    Optional<MissingWrites> late = findLate(context, plan);
    return late.isPresent() ? late.get().all(place) : withoutPoint(context, plan, place);
  }

  /// Lists the writes that a recovered cluster lacks, in a data directory that has reappeared after
  /// the recovery and in directories that the operator has moved aside.
  static List<Advice> onReturn(CommandContext context, Plan plan) throws IOException {
    Optional<MissingWrites> late = findLate(context, plan);
    Optional<MemberDir> place = Optional.of(context.machine().place());
    return late.isPresent()
        ? late.get().onDisk(place, other -> other.findTag().isEmpty())
        : withoutPoint(context, plan, place);
  }

  private static Optional<MissingWrites> findLate(CommandContext context, Plan plan)
      throws IOException {
    return plan.findRecoveryPoint()
        .map(point ->
            new MissingWrites(context, plan, point, context.machine().name(), Arrival.LATE));
  }

  private static List<Advice> withoutPoint(
      CommandContext context, Plan plan, Optional<MemberDir> old) {
    if (old.isEmpty() || context.options().directory() == NodeOptions.Directory.IGNORE) {
      return List.of();
    }
    return List.of(
        Advice.of(
                "the old directory may have other writes than the point of plan %s, which was deleted; "
                    .formatted(plan.id()))
            .and(new Disks(context).at(old.get()).howToSalvage()));
  }

  /// Describes all writes that the restore point lacks, in this machine's directories and in any
  /// backups.
  ///
  /// @param place the directory that was this machine's data directory before the recovery
  public List<Advice> all(Optional<MemberDir> place) throws IOException {
    List<Advice> missing = onDisk(place, _ -> true);
    long reached = point.reachedRevision();
    LocalBackups local = new LocalBackups(context, plan);
    Map<Source, Policy.Check> checks = new EnumMap<>(local.checksAt(reached));
    checks.putAll(new RemoteBackups(context.backups(), context.plans()).checksOf(plan, point));
    // If an old directory already shows missing writes, this machine's local backups would only
    // report the same loss again.
    Policy policy = target.isLate() && missing.isEmpty() ? Policy.BUILD_LATE : Policy.BUILD;
    Map<Source, Lack> lacks = policy.enforce(checks);
    boolean hasLocalLack =
        lacks.containsKey(Source.WORK_DIRECTORY) || lacks.containsKey(Source.STANDBY);
    if (missing.isEmpty() && !hasLocalLack) {
      local.findUsers(point).map(Advice::of).ifPresent(missing::add);
    }
    local.findBeforeBump(point).map(Advice::of).ifPresent(missing::add);
    if (target.isLate() && place.isPresent()) {
      findUnknownToPlan(old.disks().at(place.get())).ifPresent(missing::add);
    }
    new RestartedMembers(context, plan)
        .findSavedBeyondPoint()
        .map(saved ->
            Advice.of(
                    "the old cluster has been backed up since the point %d was fixed; see its writes with: "
                        .formatted(reached))
                .run(
                    "fireweed diff REPO@rev:%d REPO@rev:%d --history %s"
                        .formatted(reached, saved, ShellWord.of(plan.definition().history()))))
        .ifPresent(missing::add);
    lacks.values().forEach(lack -> missing.add(lack.text()));
    return missing;
  }

  /// Returns a note if this member's log ends with entries that a later leader did not have. Most
  /// elections discard such entries, so they are no loss. The note is for the case that members on
  /// old copies elected that leader, which looks the same and does lose writes.
  public Optional<Advice> findReplacedEnd(Optional<MemberDir> place) throws IOException {
    Report own = plan.reports().get(old.memberName());
    Report source = plan.reports().get(point.source());
    if (place.isEmpty() || own == null || source == null) {
      return Optional.empty();
    }
    boolean isPointComplete = point.candidate().losses().isEmpty() && point.droppedRevision() == 0;
    if (!own.hasEndBeyond(source) || !isPointComplete) {
      return Optional.empty();
    }
    return Optional.of(
        Advice.of(
                "this log ends with writes that a later leader did not have, and they are left out. They were not acknowledged, unless other members ran on old copies; if so, ")
            .and(old.disks().at(place.get()).howToSalvage()));
  }

  private Optional<Advice> findUnknownToPlan(SeenDirectory directory) throws IOException {
    boolean counts =
        plan.definition().at().isPresent()
            && context.options().directory() != NodeOptions.Directory.IGNORE
            && old.isOfOldCluster(directory);
    return counts ? describe(directory, target.findUnknownToPlan(directory)) : Optional.empty();
  }

  private List<Advice> onDisk(Optional<MemberDir> place, Predicate<SeenDirectory> counts)
      throws IOException {
    List<Advice> missing = new ArrayList<>();
    if (!old.isWanted()) {
      return missing;
    }
    Optional<SeenDirectory> own = place.map(old.disks()::at);
    if (own.isPresent() && old.counts(own.get())) {
      describe(own.get(), target.findLossInReported(own.get())).ifPresent(missing::add);
    }
    for (SeenDirectory other : new NeighbourSearch(old).neighbours()) {
      if (counts.test(other) && (place.isEmpty() || !isSame(place.get(), other.place()))) {
        describe(other, target.findLossInNeighbour(other)).ifPresent(missing::add);
      }
    }
    for (SeenDirectory other : old.disks().nearby()) {
      findOfOtherMember(other).ifPresent(missing::add);
    }
    return missing;
  }

  private static Optional<Advice> describe(SeenDirectory directory, Optional<DiskLoss> found) {
    return found.map(loss ->
        Advice.of("the old directory " + loss.describe("the point") + "; ")
            .and(directory.howToSalvage()));
  }

  /// Looks for missing writes in another member's directory, which may have been copied to this
  /// machine.
  private Optional<Advice> findOfOtherMember(SeenDirectory other) throws IOException {
    if (other.findTag().isPresent() || plan.hasQuorumOfLogs()) {
      return Optional.empty();
    }
    Optional<String> member =
        old.findOldVoterOf(other)
            .map(Peer::name)
            .filter(name -> !name.equals(context.machine().name()));
    if (member.isEmpty() || other.isInUse() || hasReportedIntactLog(member.get())) {
      return Optional.empty();
    }
    long reached = point.reachedRevision();
    return other
        .findLossIn(List.of(new Gap(reached, point.startRevision(), "the point is " + reached)))
        .map(loss ->
            Advice.of("a directory of " + member.get() + " " + loss.describe("the point") + "; ")
                .and(other.howToSalvage()));
  }

  private boolean hasReportedIntactLog(String member) throws IOException {
    Report report = plan.reports().get(member);
    return report != null && report.witness().isPresent();
  }

  private static boolean isSame(MemberDir one, MemberDir other) throws IOException {
    if (one.equals(other)) {
      return true;
    }
    boolean bothExist = Files.exists(one.memberDir()) && Files.exists(other.memberDir());
    return bothExist && Files.isSameFile(one.memberDir(), other.memberDir());
  }
}
