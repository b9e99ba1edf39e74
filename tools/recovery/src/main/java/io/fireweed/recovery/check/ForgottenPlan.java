package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Detects a recovery plan that is left from an earlier outage. A plan stays open for a day, even
/// if its outage has ended in another way. `--plan` confirms that the operator still wants the
/// plan.
///
/// Until a member has joined its cluster, a plan looks forgotten in these cases. The first three
/// apply only until a machine has reported its disk.
///
/// - It has `--at`, and the cluster was still backed up 30 minutes after the plan was written.
/// - It has `--lost` or `--without`, and the cluster was backed up more than a minute later.
/// - It has one of those flags, and is dated in the future by more than those 30 minutes or that
///   minute.
/// - Another cluster has since been backed up beyond the plan's backups, or more than 30 minutes
///   after the plan was written.
/// - It replaces a recovered cluster whose first backup came after the plan, or up to a minute
///   before it, and neither `--at` nor `--history` is given.
public record ForgottenPlan(CommandContext context, Plan plan) {

  private static final String AHEAD = "it was dated by a clock that is ahead of this machine's";

  /// Refuses a recovery plan that seems to be left from an earlier outage, because backups were
  /// made after the plan was written.
  public void requireNone() throws IOException {
    if (context.options().plan().isPresent() || !plan.having(Step.IN).isEmpty()) {
      return;
    }
    requireNoLaterHistory();
    requireNoFirstBackup();
    if (plan.having(Step.REPORT).isEmpty()) {
      if (plan.definition().at().isPresent()) {
        requireRecent(plan.definition().at().get());
      } else {
        requireLeftOutStillGone();
      }
    }
  }

  /// Refuses to start a plan's cluster if another cluster, such as a cluster restored by hand, has
  /// begun to serve in its place.
  public void requireNoOtherServing() throws IOException {
    Optional<Long> made = plan.findClusterId();
    long point =
        plan.findRecoveryPoint()
            .map(recoveryPoint -> recoveryPoint.candidate().revision())
            .orElse(0L);
    if (made.isEmpty()) {
      return;
    }
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.BRIEFLY)) {
      // A member that has started empty during the recovery is no reason to refuse, so only a
      // cluster that has reached the restore point's revision counts.
      Optional<ClientProbe.Responder> other =
          probe
              .findServing(id -> id != made.get() && !plan.definition().oldClusters().contains(id))
              .filter(
                  responder -> responder.status().getHeader().getRevision() >= Math.max(2, point));
      if (other.isPresent() && probe.findServing(id -> id == made.get()).isEmpty()) {
        throw new RefusedException(
            Code.PLAN_OUTDATED,
            "plan %s would start a second cluster: %s already runs in its place at %s"
                .formatted(
                    plan.id(), new ClusterId(other.get().clusterId()), other.get().endpoint()),
            Advice.of(
                    "if that one is not wanted, stop it, and run the command again. To join it instead, first: ")
                .run("fireweed recover cancel REPO"));
      }
    }
  }

  private boolean isBackedUpAfter(Folder folder, Duration time) {
    return folder.reached().isAfter(plan.definition().time().plus(time));
  }

  private List<Folder> folders() {
    return context.backups().catalog().folders();
  }

  /// Refuses a recovery plan whose backup history is gone, or has been overtaken by another
  /// cluster's backups. A backup of a member that merely started empty during the recovery is no
  /// reason to refuse.
  private void requireNoLaterHistory() throws IOException {
    String history = plan.definition().history();
    if (folders().stream().noneMatch(folder -> history.startsWith(folder.id()))) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s restores the history %s, which is gone from the repository"
              .formatted(plan.id(), Bytes.ofUtf8(history)),
          Advice.of("for the backups that there are now, first: ")
              .runAnywhere("fireweed recover cancel REPO"));
    }
    ClusterGeneration own = context.generationOf(plan);
    ClusterGenerations generations = new ClusterGenerations(context.backups().catalog());
    Optional<Long> made = plan.findClusterId();
    for (Folder folder : folders()) {
      if (isOfPlan(folder, own, made)) {
        continue;
      }
      if (isNewAndBeyond(folder, own) || isBackedUpLongAfterPlan(folder, generations)) {
        throw overtakenBy(folder);
      }
    }
  }

  private static boolean isOfPlan(
      Folder folder, ClusterGeneration restored, Optional<Long> newCluster) {
    if (restored.folders().stream().anyMatch(own -> own.history().equals(folder.history()))) {
      return true;
    }
    return newCluster.isPresent() && newCluster.equals(folder.findClusterId());
  }

  private boolean isNewAndBeyond(Folder folder, ClusterGeneration own) {
    return folder.lastRevision() > own.lastRevision()
        && folder.record().filter(this::isNew).isPresent();
  }

  private boolean isBackedUpLongAfterPlan(Folder folder, ClusterGenerations generations) {
    if (!isBackedUpAfter(folder, GracePeriods.SWITCHOVER)) {
      return false;
    }
    // A backup of a replaced cluster that is dated in the future shows only that a clock was wrong.
    boolean isInFuture = folder.reached().isAfter(context.now().plus(GracePeriods.CLOCK_SKEW));
    return !isInFuture || !generations.isReplaced(folder);
  }

  /// Refuses a plan that was written before the first backup of the recovered cluster that it
  /// replaces, because it would restore the older backups of that cluster's predecessor. `--plan`,
  /// `--history` and `--at` turn this check off.
  public void requireNoFirstBackup() throws IOException {
    PlanDefinition definition = plan.definition();
    if (context.options().plan().isPresent()
        || context.options().history().isPresent()
        || definition.at().isPresent()) {
      return;
    }
    for (long cluster : definition.oldClusters()) {
      List<Folder> saved =
          folders().stream()
              .filter(
                  folder -> BackupLineage.isOf(folder, cluster) && folder.findNewest().isPresent())
              .toList();
      if (saved.isEmpty() || !isRecoveredAndKept(cluster)) {
        continue;
      }
      if (saved.stream().allMatch(this::wasUnknownAtOpening)
          && saved.getFirst().lastRevision() > context.generationOf(plan).lastRevision()) {
        throw overtakenBy(saved.getFirst());
      }
    }
  }

  private boolean isRecoveredAndKept(long cluster) throws IOException {
    Optional<Plan> maker = context.plans().findMaker(cluster);
    return maker.isPresent() && !maker.get().has(Step.ABANDONED, "");
  }

  private boolean hasBackupAfter(Duration time) {
    return folders().stream().anyMatch(folder -> isBackedUpAfter(folder, time));
  }

  private boolean wasUnknownAtOpening(Folder folder) {
    return folder
        .record()
        .filter(
            record -> record.time().plus(GracePeriods.CLOCK_SKEW).isAfter(plan.definition().time()))
        .isPresent();
  }

  private RefusedException overtakenBy(Folder folder) {
    return new RefusedException(
        Code.PLAN_OUTDATED,
        "plan %s seems to be left from an earlier outage: another cluster has been backed up since, in history %s up to revision %d"
            .formatted(plan.id(), Bytes.ofUtf8(folder.id()), folder.lastRevision()),
        Advice.of("to choose anew, first: ")
            .run("fireweed recover cancel REPO")
            .and(". To go on, and lose that cluster's writes, add --plan " + plan.id()));
  }

  /// Returns whether a backup history began after the plan, or belongs to a cluster that the plan
  /// does not replace. `SuccessorSearch` checks the histories that began with a recorded restore.
  private boolean isNew(HistoryRecord record) {
    if (record.restore().isPresent()) {
      return false;
    }
    return record.time().isAfter(plan.definition().time())
        || !plan.definition().oldClusters().contains(record.clusterId());
  }

  private void requireRecent(long revision) {
    boolean isAhead = plan.definition().time().isAfter(context.now().plus(GracePeriods.SWITCHOVER));
    if (isAhead || hasBackupAfter(GracePeriods.SWITCHOVER)) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s goes back to revision %d, and may no longer be wanted: %s"
              .formatted(
                  plan.id(),
                  revision,
                  isAhead
                      ? AHEAD
                      : "the cluster has been backed up for over %d minutes since"
                          .formatted(GracePeriods.SWITCHOVER.toMinutes())),
          Advice.of(
                  "to go back all the same, add --plan "
                      + plan.id()
                      + ". For the newest point, first: ")
              .run("fireweed recover cancel REPO"));
    }
  }

  /// Refuses a plan that leaves machines out, if the cluster was backed up after the plan was
  /// written. Those machines may have come back with the cluster, and may have its newest writes.
  private void requireLeftOutStillGone() {
    OperatorDecisions now = context.options().decisions();
    List<String> leftOut =
        Stream.concat(
                plan.having(Step.WITHOUT).stream().filter(name -> !now.without().contains(name)),
                plan.definition().names().stream()
                    .filter(name -> plan.isLost(name) && !now.lost().contains(name))
                    .filter(
                        name -> plan.definition().findVoter(name).filter(now::callsLost).isEmpty()))
            .distinct()
            .toList();
    boolean isAhead = plan.definition().time().isAfter(context.now().plus(GracePeriods.CLOCK_SKEW));
    if (leftOut.isEmpty()) {
      return;
    }
    if (isAhead || hasBackupAfter(GracePeriods.CLOCK_SKEW)) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s leaves out %s, and may be left from an earlier outage: %s"
              .formatted(
                  plan.id(),
                  String.join(", ", leftOut),
                  isAhead ? AHEAD : "the cluster has been backed up since"),
          Advice.of("to ask every machine, first: ")
              .run("fireweed recover cancel REPO")
              .and(
                  ". To go on, and lose the writes that only their disks hold, add --plan "
                      + plan.id()));
    }
  }
}
