package io.fireweed.recovery.safety;

import io.fireweed.recovery.check.AbsentMachines;
import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.CloneBackups;
import io.fireweed.recovery.check.CurrentPlan;
import io.fireweed.recovery.check.ForgottenPlan;
import io.fireweed.recovery.check.OpenClusterCheck;
import io.fireweed.recovery.check.OtherReleases;
import io.fireweed.recovery.check.PlanFit;
import io.fireweed.recovery.check.RecoveryPointCheck;
import io.fireweed.recovery.check.ReportWait;
import io.fireweed.recovery.check.ReportsCheck;
import io.fireweed.recovery.check.ReturnedCluster;
import io.fireweed.recovery.check.RewindCheck;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.directory.LinkTargets;
import io.fireweed.recovery.disks.DeletedFiles;
import io.fireweed.recovery.disks.DiskReporter;
import io.fireweed.recovery.disks.NeighbourCheck;
import io.fireweed.recovery.disks.OldDirectory;
import io.fireweed.recovery.disks.OldDirectoryCheck;
import io.fireweed.recovery.disks.ReportedDirectoryCheck;
import io.fireweed.recovery.evidence.LocalBackups;
import io.fireweed.recovery.evidence.RestartedMembers;
import io.fireweed.recovery.evidence.SuccessorSearch;
import io.fireweed.recovery.fence.LostMembers;
import io.fireweed.recovery.fence.PossibleMembers.PlanView;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.settings.Mounts;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.RivalLogs;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// The checks from the moment at which this machine enters a recovery plan until the plan's restore
/// point is fixed, in their order. The old member is stopped after [#beforeStoppingTheMember].
/// Between the lists, `ReportPhase` waits for the other machines, and fences the old cluster off.
public final class ReportingChecks {
  private static final CheckRunner CHECKS = CheckRunner.STRICT;

  /// The permission to stop the old member, with what the checks have found for the disk report.
  ///
  /// @param unsaved the furthest writes beyond the backups that this machine knows of, and that its
  ///   disk may lack
  public record Clearance(PlanRole role, OldDirectory old, Optional<Lack> unsaved) {}

  private final CommandContext context;
  private final CurrentPlan current;
  private final Plan plan;

  private final RewindCheck rewind;

  public ReportingChecks(CommandContext context, CurrentPlan current, RewindCheck rewind) {
    this.context = context;
    this.current = current;
    this.plan = current.plan();
    this.rewind = rewind;
  }

  public void onEnteringThePlan() throws IOException {
    CHECKS.run("a plan of another release", new OtherReleases(context, plan)::warnOfOpener);
    CHECKS.run(
        "a member that an earlier plan has left out",
        () -> new PlanFit(context).requireNotLeftOut(plan));
  }

  /// {@return this machine's role in the plan}
  public PlanRole afterWaitingForAddedMembers() throws IOException {
    CHECKS.run(
        "a member.name that the plan lacks",
        () -> new PlanFit(context).requireNameInPlan(PlanView.of(plan)));
    CHECKS.run(
        "wrong names of lost or absent machines",
        () -> context.options().decisions().requireFit(plan));
    CHECKS.run(
        "a cluster restored since the plan was opened",
        () -> new SuccessorSearch(context).requireNotOvertaken(plan, context.now()));
    CHECKS.run(
        "a lost member that runs",
        () -> LostMembers.requireNoneRunning(context, plan.definition()));
    return CHECKS.ask("another machine's name or directories", current::role);
  }

  /// A machine that finds the point chosen makes no report, and goes on with
  /// [#afterThePointIsFixed].
  public void ifThePointIsAlreadyChosen() throws IOException {
    ReturnedCluster returned = new ReturnedCluster(context, plan);
    try (ClientProbe probe = returned.probe()) {
      CHECKS.run("the old cluster serving again", () -> returned.requireNotServing(probe));
      CHECKS.run(
          "old members that have run since their reports",
          () -> new RestartedMembers(context, plan).requireNone(probe));
    }
    CHECKS.run(
        "another cluster serving instead", new ForgottenPlan(context, plan)::requireNoOtherServing);
  }

  /// A repeated command keeps its report, and goes on with [#whileWaitingForReports].
  public void ifThisMachineHasReported(PlanRole role) throws IOException {
    ReportedDirectoryCheck reported =
        new ReportedDirectoryCheck(new OldDirectory(context, plan, role.name()));
    CHECKS.run("writes since the report", reported::requireAsReported);
    CHECKS.run("a directory that the report has missed", reported::requireNoneUnread);
  }

  /// Runs in the usual case, in which this machine has not reported and no point is chosen.
  public void ifThisMachineMustReport(PlanRole role) throws IOException {
    if (plan.definition().at().isEmpty()) {
      CHECKS.run("backups of a clone", new CloneBackups(context)::requireNone);
    }
    CHECKS.run("a plan that goes back, met in an outage", () -> rewind.requireNoOwnOutage(role));
  }

  /// @param saved the point that the backups alone give
  /// @return what [#beforeStoppingTheMember] must confirm
  public Clearance afterBuildingThePoint(BackupView.Saved saved) throws IOException {
    CHECKS.run(
        "too little room for the new member",
        () -> context.dbOperations().requireRoom(saved.dbBytes()));
    CHECKS.run(
        "locks or users that have changed since the plan",
        () -> context.dbOperations().requireCurrentRewind(plan));
    Optional<Lack> backedUp =
        CHECKS.ask(
            "later writes in the work directory or standby",
            () -> new LocalBackups(context, plan).findForReport(saved));
    OldDirectory old = new OldDirectory(context, plan, current.role().name());
    CHECKS.run(
        "a link to a missing directory",
        () -> LinkTargets.requireLinked(context.machine().place()));
    if (old.mustAskOperator()) {
      CHECKS.run("a disk that is not mounted", () -> Mounts.requireMounted(context));
    }
    CHECKS.run(
        "a data directory or log that was moved away",
        () -> new NeighbourCheck(old).requireNoneElsewhere(saved.revision()));
    CHECKS.run(
        "a recovered cluster whose predecessor kept running",
        new OldDirectoryCheck(old)::requireNotOutlived);
    CHECKS.run(
        "a directory of a cluster that was given up",
        new OldDirectoryCheck(old)::requireNotGivenUp);
    return new Clearance(current.role(), old, backedUp);
  }

  public Clearance beforeStoppingTheMember(Clearance earlier, BackupView.Saved saved)
      throws IOException {
    CHECKS.run(
        "a lost member that has come back",
        () -> LostMembers.requireNoneRunning(context, plan.definition()));
    PlanRole role = CHECKS.ask("another machine's name or directories", current::role);
    Optional<Lack> inProcess =
        CHECKS.ask(
            "a member that runs on deleted files",
            () -> new DeletedFiles(context, plan).findOnlyInProcess(role, saved));
    Optional<Lack> unsaved =
        Stream.concat(earlier.unsaved().stream(), inProcess.stream())
            .max(Comparator.comparingLong(Lack::revision));
    return new Clearance(role, earlier.old().as(role.name()), unsaved);
  }

  /// These checks need the member's last revision, which is certain only once it is stopped.
  ///
  /// @return the report of the usable directory with the most writes
  public Report afterStoppingTheMember(
      OldDirectory old, DiskReporter.Salvaged own, BackupView.Saved saved) throws IOException {
    Report best =
        CHECKS.ask(
            "a newer directory nearby", () -> new DiskReporter(old).compareWithNeighbours(own));
    long reported = best.whole().revision();
    long reachedElsewhere = best.whole().equals(own.report().whole()) ? saved.revision() : reported;
    CHECKS.run(
        "later writes of an unknown cluster",
        () ->
            new OldDirectoryCheck(old).requireNoUnknownClusterAhead(own.place(), reachedElsewhere));
    CHECKS.run(
        "a newer db nearby",
        () -> new NeighbourCheck(old).requireNoStray(Math.max(saved.revision(), reported)));
    return best;
  }

  /// Runs again and again.
  public void whileWaitingForReports() throws IOException {
    CHECKS.run("a copy of the repository", () -> ReportWait.requireNoCopy(context, plan));
  }

  /// @param counted the plan as it was when its reports were counted
  /// @return whether this machine may choose the point now
  public boolean afterTheLastReport(PlanDefinition counted) throws IOException {
    return CHECKS.ask(
        "a plan that has changed meanwhile",
        () -> !current.isPointChosen() && counted.equals(plan.definition()));
  }

  public void beforeChoosingThePoint() throws IOException {
    ReportsCheck reports = new ReportsCheck(plan);
    CHECKS.run("reports from former addresses", reports::requireFromLastAddresses);
    CHECKS.run("voters that only a disk knows", reports::requireNoUncountedVoters);
    CHECKS.run("first members that all work from copies", reports::requireFirstMember);
    CHECKS.run(
        "disks from before and after a restore by hand",
        () -> RivalLogs.requireNone(plan.id(), plan.reports()));
  }

  public void beforeFixingThePoint(RecoveryPoint chosen) throws IOException {
    RecoveryPointCheck point = new RecoveryPointCheck(context, current, chosen);
    CHECKS.run(
        "a cluster restored since the plan was opened",
        () -> new SuccessorSearch(context).requireNotOvertaken(plan, context.now()));
    CHECKS.run(
        "a first backup that the plan did not know of",
        new ForgottenPlan(context, plan)::requireNoFirstBackup);
    CHECKS.run("a plan that goes back, met in an outage", rewind::requireNoOutage);
    CHECKS.run("writes that an earlier plan has undone", point::requireNotUndone);
    long saved = context.backups().read(plan.definition()).revision();
    CHECKS.run("backups beyond the point", () -> point.requireAllSaved(saved));
    CHECKS.run("backups that the disk was not compared with", () -> point.requireCompared(saved));
    CHECKS.run("backed-up writes that most logs lack", point::requireTicksOfTheLogs);
  }

  /// Runs on every machine, whoever has fixed the point.
  ///
  /// @return this machine's role, which may have changed because the point fixes the voters too
  public PlanRole afterThePointIsFixed() throws IOException {
    RecoveryPoint fixed = CHECKS.ask("two different points", plan::confirmRecoveryPoint);
    CHECKS.run(
        "authentication that the point lacks",
        () -> new OpenClusterCheck(context).requireUsersIn(plan, fixed));
    AbsentMachines absent = new AbsentMachines(context, plan);
    CHECKS.run("disks and members that were left out", absent::warnOfLeftOut);
    CHECKS.run("clients that nothing has stopped", absent::warnOfClients);
    CHECKS.run("reports of another release", new OtherReleases(context, plan)::warnOfReports);
    return CHECKS.ask("another machine's name or directories", current::role);
  }
}
