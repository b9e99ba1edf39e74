package io.fireweed.recovery.safety;

import io.fireweed.format.fault.Code;
import io.fireweed.recovery.check.BackupWait;
import io.fireweed.recovery.check.CacheWait;
import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.FirstReason;
import io.fireweed.recovery.check.GapComparison;
import io.fireweed.recovery.check.OtherClusterWarning;
import io.fireweed.recovery.check.RecentLosses;
import io.fireweed.recovery.check.RunningMemberCheck;
import io.fireweed.recovery.check.WaitContext;
import io.fireweed.recovery.check.WaitGoal;
import io.fireweed.recovery.check.WaitReason;
import io.fireweed.recovery.check.WaitRound;
import io.fireweed.recovery.fence.LoneVoter;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/// The checks that `fireweed node wait` and `node start` repeat until clients may come in, in their
/// order. They refuse nothing: the first check that finds a reason to wait ends the round.
///
/// @param acrossGaps present only in a wait for all members
public record WaitingChecks(WaitContext context, Optional<GapComparison> acrossGaps) {

  private static final CheckRunner CHECKS = CheckRunner.STRICT;

  /// @param made the id of the cluster that the open plan has made
  public Optional<WaitReason> beforeProbing(Optional<Plan> open, Optional<Long> made)
      throws IOException {
    return CHECKS.ask(
        "a plan that has not made its cluster yet",
        () -> open.filter(_ -> made.isEmpty()).map(WaitReason::forTheClusterOf));
  }

  public Optional<WaitReason> afterProbing(WaitRound round, InstantSource clock)
      throws IOException {
    if (round.backups().isPresent()) {
      CHECKS.run("a repository without backups", round.backups().get()::warnIfNoBackups);
    }
    return round.serving().isPresent()
        ? ifAClusterServes(round, round.serving().get(), clock)
        : ifNoClusterServes(round);
  }

  private Optional<WaitReason> ifNoClusterServes(WaitRound round) throws IOException {
    FirstReason checks = new FirstReason();
    if (round.backups().isPresent()) {
      checks.ask("a plan under another cluster.name", round.backups().get()::findRenamedPlan);
    }
    checks.ask("a replaced cluster that serves", round::findReplaced);
    return checks.found();
  }

  private Optional<WaitReason> ifAClusterServes(
      WaitRound round, ClientProbe.Responder serving, InstantSource clock) throws IOException {
    FirstReason checks = new FirstReason();
    ClientProbe probe = round.probe();
    Optional<BackupWait> backups = round.backups();
    RunningMemberCheck own = new RunningMemberCheck(context);
    if (backups.isPresent()) {
      checks.ask(
          "an empty cluster where another cluster.name was backed up",
          () -> backups.get().findFormerName(serving));
      checks.ask(
          "a cluster that fails the cluster check",
          () -> backups.get().findObjection(probe, serving));
    }
    if (round.isChecked() && !round.hasBackups()) {
      checks.ask(
          "a wrong or second cluster, judged without backups",
          () -> new CacheWait(context).findObjection(round, serving));
    }
    checks.ask("a replaced cluster that serves", round::findReplaced);
    if (backups.isPresent() && isForAll()) {
      checks.ask(
          "a cluster of one that had other voters", () -> backups.get().findLoneVoter(serving));
      checks.ask("a replaced cluster that is still backed up", backups.get()::findStillBackedUp);
    }
    if (round.isChecked() && isForAll()) {
      checks.ask(
          "the removal of this member by force",
          () -> own.findForcedOut(probe, serving, clock.instant()));
    }
    if (round.isChecked()) {
      checks.ask("a wrong member.name or member.data-dir", () -> own.findMismatch(probe, serving));
    }
    if (backups.isPresent() && acrossGaps.isPresent()) {
      checks.ask(
          "a rollback during a gap in the backups",
          () ->
              acrossGaps
                  .get()
                  .findContradiction(backups.get().check(), serving.clusterId())
                  .map(WaitReason::forTheBackups));
    }
    return checks.found();
  }

  /// Runs once the members have the same hash. These checks only warn.
  ///
  /// @param plans empty if the storage does not answer
  public void afterTheMembersAgree(
      ClientProbe probe, long cluster, HashAgreement agreed, Optional<Plans> plans, Instant now)
      throws IOException {
    Waiter waiter = context.waiter();
    CHECKS.run(
        "a member that may have been forced",
        () ->
            LoneVoter.findDoubt(probe, cluster, context.endpoints())
                .ifPresent(doubt -> waiter.warn(Code.FORCED_MEMBER, doubt)));
    CHECKS.run(
        "a member.data-dir that would break the next recovery",
        () -> new RunningMemberCheck(context).warnOfDirectory(probe, agreed));
    if (!isForAll()) {
      CHECKS.run(
          "another cluster at the endpoints",
          () -> new OtherClusterWarning(context.machine(), waiter).warn(probe, cluster));
    } else if (plans.isPresent()) {
      CHECKS.run(
          "writes that a recent recovery has left out",
          () -> new RecentLosses(waiter).warn(plans.get(), probe, cluster, now));
    }
  }

  /// Runs instead of [#afterTheMembersAgree] if this member may stay a learner.
  public void afterTheLearnerHasCaughtUp(ClientProbe probe, long cluster) throws IOException {
    CHECKS.run(
        "another cluster at the endpoints",
        () -> new OtherClusterWarning(context.machine(), context.waiter()).warn(probe, cluster));
  }

  private boolean isForAll() {
    return context.goal().scope() == WaitGoal.Scope.ALL;
  }
}
