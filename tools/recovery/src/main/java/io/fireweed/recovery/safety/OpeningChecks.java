package io.fireweed.recovery.safety;

import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.CloneBackups;
import io.fireweed.recovery.check.DraftCheck;
import io.fireweed.recovery.check.ForgottenPlan;
import io.fireweed.recovery.check.MachinePreflight;
import io.fireweed.recovery.check.OpenClusterCheck;
import io.fireweed.recovery.check.PlanFit;
import io.fireweed.recovery.check.RepositoryCheck;
import io.fireweed.recovery.check.ServingCluster;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.evidence.SuccessorSearch;
import io.fireweed.recovery.fence.LostMembers;
import io.fireweed.recovery.fence.OldQuorum;
import io.fireweed.recovery.fence.PossibleMembers;
import io.fireweed.recovery.fence.PossibleMembers.PlanView;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.settings.IdentityCheck;
import io.fireweed.recovery.settings.MovedMember;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The checks from the start of `fireweed node recover`, `restore` or `join` until this machine
/// follows a recovery plan, in their order. Nothing has been stopped yet.
///
/// The lists that guard the draft of a plan are static, because `fireweed recover` and `doctor`
/// draft plans too.
public record OpeningChecks(CommandContext context) {
  private static final CheckRunner CHECKS = CheckRunner.STRICT;

  /// Runs in `node recover` and `node restore`, before the backups are listed.
  public static void afterOpeningTheRepositories(OtherRepository other, Instant now)
      throws IOException {
    CHECKS.run("an open plan in the other repository", () -> other.requireNoOpenPlan(now));
  }

  public void atTheStart() throws IOException {
    MachinePreflight preflight = MachinePreflight.of(context);
    CHECKS.run(
        "commands or certificates that cannot start the member",
        () -> preflight.requireStartable(context.waiter()));
    CHECKS.run("a wrong member.release", new IdentityCheck(context)::requireReleaseOfRunningMember);
    if (context.options().verb() == NodeOptions.Verb.JOIN) {
      CHECKS.run("flags or certificates that keep peers away", preflight::requireFitForPeers);
    }
  }

  /// Runs only if `--plan` names a file.
  ///
  /// @param known the ids of the plans that the repository had before the file was read
  public void afterReadingAPlanFile(String id, List<String> known) throws IOException {
    CHECKS.run(
        "a plan of another repository",
        () -> new RepositoryCheck(context).requireOwnPlan(id, known));
  }

  /// This and the lists up to [#beforeWritingThePlan] run only on a machine that finds no plan.
  public void ifNoPlanIsOpen(Optional<String> founder) throws IOException {
    CHECKS.run("a copy of the repository", new RepositoryCheck(context)::requireNoCopy);
    CHECKS.run(
        "node restore on a machine that is not the founder",
        () -> new PlanFit(context).requireFounder(founder));
  }

  public void beforeDrafting() throws IOException {
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
      CHECKS.run("a running quorum", () -> oldQuorum(probe).requireNotAlive(List.of()));
    }
  }

  public static void beforeReadingTheBackups(BackupView backups, Plans plans, Instant now)
      throws IOException {
    CHECKS.run(
        "a plan that has expired only by this machine's clock",
        () -> new DraftCheck(backups, plans).requireNoneUnderWay(now));
  }

  /// @param history the history that the operator has chosen with `--history`
  public static void afterReadingTheBackups(
      BackupView backups, Plans plans, BackupView.Saved newest, Optional<String> history)
      throws IOException {
    if (history.isEmpty()) {
      CHECKS.run(
          "backups of a cluster that was given up",
          () -> new DraftCheck(backups, plans).requireNotAbandoned(newest));
    }
  }

  public static void afterDrafting(BackupView backups, Plans plans, PlanDefinition draft)
      throws IOException {
    CHECKS.run(
        "listed voters that the plan leaves out",
        () -> new DraftCheck(backups, plans).requireListedVoters(draft));
    CHECKS.run(
        "members without their own names and peer URLs",
        () -> DraftCheck.requireDistinctMembers(draft));
    CHECKS.run(
        "a founder that is not a member", () -> DraftCheck.requireFounderAmongMembers(draft));
    CHECKS.run("members that cannot form a cluster", () -> DraftCheck.requireValidCluster(draft));
  }

  /// Most of these checks run again later. They run here too, so that a refused command leaves no
  /// plan behind.
  public void beforeWritingThePlan(PlanDefinition draft) throws IOException {
    PossibleMembers members = new PossibleMembers(context, draft);
    PlanView drafted = new PlanView(draft, draft);
    try (ClientProbe probe = members.probe(drafted)) {
      // A running member or this disk may know voters that the backups have not seen.
      PlanDefinition amended =
          members
              .findRoster(drafted, probe)
              .map(roster -> draft.withVoters(roster.voters()))
              .orElse(draft);
      PlanView view = new PlanView(draft, amended);
      if (!members.mayBeNew(amended, members.silent(view, probe))) {
        CHECKS.run(
            "a member.name that the plan lacks",
            () -> new PlanFit(context).requireNameInPlan(view));
      }
      CHECKS.run(
          "wrong names of lost or absent machines",
          () -> context.options().decisions().requireFit(amended, draft.names()));
      if (willHavePeers(amended)) {
        CHECKS.run(
            "flags or certificates that keep peers away",
            () -> MachinePreflight.of(context).requireFitForPeers());
      }
      CHECKS.run(
          "a quorum of the old voters",
          () -> oldQuorum(probe).requireNotAlive(amended.oldVoters()));
      CHECKS.run("a lost member that runs", () -> LostMembers.requireNoneRunning(context, amended));
      CHECKS.run("a move of this member", () -> new MovedMember(context).requireHere(amended));
    }
    CHECKS.run("backups of a clone", new CloneBackups(context)::requireNone);
    CHECKS.run(
        "a newer cluster, or the wrong backups",
        () -> new SuccessorSearch(context).requireNone(draft, context));
    CHECKS.run(
        "authentication that the backups and this disk lack",
        () -> new OpenClusterCheck(context).requireUsersIfAlone(draft));
  }

  /// Runs on every machine, whoever has written the plan.
  public void beforeFollowingThePlan(Plan plan) throws IOException {
    PlanFit fit = new PlanFit(context);
    CHECKS.run(
        "node restore on a machine that is not the founder",
        () -> fit.requireFounder(plan.definition().founder()));
    CHECKS.run(
        "a --history that the plan does not restore", () -> fit.requireHistory(plan.definition()));
    CHECKS.run("a plan from an earlier outage", new ForgottenPlan(context, plan)::requireNone);
    CHECKS.run(
        "certificates that lack the member's new address",
        () -> fit.requireCertificates(plan.definition()));
    if (willHavePeers(plan.definition())) {
      CHECKS.run(
          "flags or certificates that keep peers away",
          () -> MachinePreflight.of(context).requireFitForPeers());
    }
    CHECKS.run(
        "an encrypted repository without recipients",
        new RepositoryCheck(context)::requireRecipients);
  }

  private OldQuorum oldQuorum(ClientProbe probe) {
    return new OldQuorum(context, probe, new ServingCluster(context));
  }

  private boolean willHavePeers(PlanDefinition definition) {
    return definition.members().size() > 1
        && definition.findMember(context.machine().name()).isPresent();
  }
}
