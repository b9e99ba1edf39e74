package io.fireweed.recovery.node;

import io.fireweed.archive.object.Label;
import io.fireweed.host.FireweedRelease;
import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.CurrentPlan;
import io.fireweed.recovery.check.OpenClusterCheck;
import io.fireweed.recovery.check.ReportWait;
import io.fireweed.recovery.check.RewindCheck;
import io.fireweed.recovery.check.ServingCluster;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.disks.DiskReporter;
import io.fireweed.recovery.evidence.EarlierReports;
import io.fireweed.recovery.evidence.RestartedMembers;
import io.fireweed.recovery.fence.PossibleMembers;
import io.fireweed.recovery.fence.QuorumLossWait;
import io.fireweed.recovery.safety.ReportingChecks;
import io.fireweed.recovery.safety.ReportingChecks.Clearance;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;

/// The first half of a recovery on one machine. It stops the member, and reports what its disk
/// holds. Then [PointChoice] waits for the restore point.
///
/// The lists of [ReportingChecks] guard each step. The waits between them end early if another
/// machine fixes the restore point.
final class ReportPhase {
  private final CommandContext context;
  private final Plan plan;
  private final CurrentPlan current;
  private final PossibleMembers possibleMembers;
  private final QuorumLossWait fence;
  private final RewindCheck rewind;
  private final ReportingChecks checks;

  ReportPhase(CommandContext context, Plan plan) throws IOException {
    this.context = context;
    this.plan = plan;
    this.current = new CurrentPlan(context, plan);
    this.possibleMembers = new PossibleMembers(context, plan.definition());
    this.fence = new QuorumLossWait(context, plan, possibleMembers, new ServingCluster(context));
    this.rewind = new RewindCheck(context, plan);
    this.checks = new ReportingChecks(context, current, rewind);
  }

  /// {@return this machine's role, once the restore point is chosen}
  PlanRole carryOut() throws IOException {
    checks.onEnteringThePlan();
    awaitOwnName();
    PlanRole role = checks.afterWaitingForAddedMembers();
    if (current.isPointChosen()) {
      checks.ifThePointIsAlreadyChosen();
    } else if (plan.has(Step.REPORT, role.name())) {
      checks.ifThisMachineHasReported(role);
      // A reboot may have started the clients again.
      context.stopClients();
    } else {
      checks.ifThisMachineMustReport(role);
      new OpenClusterCheck(context).awaitUsers(current);
      if (context.machine().isPod()) {
        // Pods with blank volumes take part only once the plan calls their members lost.
        recordDecisions();
      }
      stopAndReport();
    }
    recordDecisions();
    new PointChoice(context, current, checks).await(this::mayChoosePoint);
    return checks.afterThePointIsFixed();
  }

  /// This machine's member is not recorded as lost while it still runs.
  private void recordDecisions() throws IOException {
    OperatorDecisions decisions = context.options().decisions();
    Optional<Peer> own =
        plan.definition().findVoter(context.machine().name()).filter(decisions::callsLost);
    boolean runsHere = own.isPresent() && context.directories().isInUse();
    (runsHere ? decisions.sparing(own.orElseThrow()) : decisions).record(plan);
  }

  /// Waits while this machine may be a member that was added after the last backup, and that the
  /// plan does not name yet.
  private void awaitOwnName() throws IOException {
    boolean isUnnamed = true;
    while (isUnnamed && !current.isPointChosen()) {
      isUnnamed = fence.awaitsOwnName();
    }
  }

  /// Waits until the old cluster cannot have a quorum, and refuses if it has one. This is the
  /// fence.
  ///
  /// @return false if the point was fixed meanwhile
  private boolean awaitNoQuorum() throws IOException {
    while (!current.isPointChosen()) {
      if (CheckRunner.STRICT.ask(
          "a possible quorum of the old cluster", () -> fence.mayStop(current.role()))) {
        return true;
      }
    }
    return false;
  }

  /// Pauses, and returns false, while reports are missing or the members that have not reported may
  /// be a quorum.
  private boolean mayChoosePoint() throws IOException {
    checks.whileWaitingForReports();
    PlanDefinition counted = plan.definition();
    return ReportWait.of(context, plan).hasAllReports()
        && fence.mayChoosePoint(current.role().name())
        && checks.afterTheLastReport(counted);
  }

  /// Returns without a report if the other machines fix the point before the member is stopped.
  private void stopAndReport() throws IOException {
    if (!awaitNoQuorum()) {
      return;
    }
    context.dbOperations().uploadSpool(plan);
    context.backups().refresh();
    possibleMembers.learn(plan.definition());
    BackupView.Saved saved = context.backups().read(plan.definition());
    if (possibleMembers.recordSavedVoters(plan, saved) && !awaitNoQuorum()) {
      return;
    }
    Clearance earlier = checks.afterBuildingThePoint(saved);
    // Building the point may have taken minutes, in which members have come back.
    if (context.directories().isInUse() && !awaitNoQuorum()) {
      return;
    }
    Clearance clearance = checks.beforeStoppingTheMember(earlier, saved);
    stopMember(clearance.role());
    writeReport(clearance, readDisk(clearance, saved), saved);
  }

  private void stopMember(PlanRole role) throws IOException {
    context.waiter().say("the old cluster cannot have a quorum; stopping " + role.name());
    context.stopClients();
    context.directories().noteStopped(plan.id());
    context.process().stop();
  }

  private Report readDisk(Clearance clearance, BackupView.Saved saved) throws IOException {
    PlanRole role = clearance.role();
    DiskReporter reporter = new DiskReporter(clearance.old());
    DiskReporter.Salvaged own = reporter.salvage(role.voter().map(Peer::name));
    Report best = checks.afterStoppingTheMember(clearance.old(), own, saved);
    Report report = reporter.withEarlierReports(best);
    Optional<Lack> unsaved = clearance.unsaved();
    if (unsaved.isPresent()
        && (report.witness().isEmpty() || report.whole().revision() < unsaved.get().revision())) {
      report = report.withUnsaved(unsaved.get().revision(), unsaved.get().text().text());
    }
    context
        .waiter()
        .say(
            (plan.definition().at().isPresent()
                    ? "the plan goes back to revision " + saved.revision() + " of the backups"
                    : "the backups reach revision " + saved.revision())
                + "; "
                + role.name()
                + ": "
                + report.disk());
    return report;
  }

  private void writeReport(Clearance clearance, Report report, BackupView.Saved saved)
      throws IOException {
    PlanRole role = clearance.role();
    Optional<Long> end =
        role.voter().isPresent()
            ? new DiskReporter(clearance.old())
                .findEndBeforeTicks(report, role.voter().get(), saved)
            : Optional.empty();
    // Others may fix the point as soon as the report is there.
    recordDecisions();
    possibleMembers.recordIn(plan, report.roster());
    Label _ =
        plan.write(
            Step.REPORT,
            role.name(),
            Plan.stopping(
                    new RestartedMembers(context, plan).stamped(rewind.noteIn(report.label())),
                    current.role().voter())
                .withAll(DiskReporter.BEFORE_TICKS, end.stream().map(String::valueOf).toList())
                .with(EarlierReports.SAVED, saved.revision())
                .with(FireweedRelease.FIELD, FireweedRelease.name())
                .with("machine", context.machine().id())
                .with("access", context.options().access().name().toLowerCase(Locale.ROOT)));
    context.updateGuard();
  }
}
