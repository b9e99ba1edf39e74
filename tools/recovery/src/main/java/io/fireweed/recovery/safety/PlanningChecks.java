package io.fireweed.recovery.safety;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.DraftCheck;
import io.fireweed.recovery.check.TimeGap;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.evidence.SuccessorSearch;
import io.fireweed.recovery.fence.LostMembers;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.RecentHeads;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.point.BackCheck;
import io.fireweed.restore.point.BackDecisions;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The checks of `fireweed recover`, in their order. Its draft also goes through the static lists
/// of [OpeningChecks]. The command may run on any machine, so none of these checks reads a disk.
public record PlanningChecks(Plans plans, Consumer<Finding> warnings, Instant now) {
  private static final CheckRunner CHECKS = CheckRunner.STRICT;

  public void beforeDrafting() throws IOException {
    CHECKS.run("an open plan", () -> DraftCheck.requireNoneOpen(plans, now));
  }

  public void ifThePointIsATime(TimeGap gap, Catalog catalog) throws IOException {
    CHECKS.run("a time that the backups do not cover", () -> gap.requireCovered(catalog, now));
    CHECKS.run(
        "revisions that may be older than that time",
        () -> gap.findUndated(catalog).ifPresent(warnings));
  }

  /// Warns, and refuses nothing.
  ///
  /// @param ofSuccessor receives the warning that the plan may not be wanted
  public void afterDrafting(
      BackupView backups,
      PlanDefinition draft,
      List<Advice> losses,
      Optional<String> history,
      Consumer<Finding> ofSuccessor)
      throws IOException {
    CHECKS.run(
        "writes that the point lacks",
        () ->
            losses.forEach(
                loss -> warnings.accept(new Finding(Code.WRITES_MISSING, loss, Advice.NONE))));
    CHECKS.run(
        "an old cluster that the guard cannot block",
        () ->
            draft
                .findUnguarded()
                .map(text -> new Finding(Code.OLD_CLUSTER_NOT_GUARDED, text, ""))
                .ifPresent(warnings));
    CHECKS.run(
        "a newer cluster, or the wrong backups",
        () -> new SuccessorSearch(backups, plans).findWarning(history, now).ifPresent(ofSuccessor));
  }

  /// Warns, and refuses nothing.
  public void inADryRun(Catalog catalog) throws IOException {
    CHECKS.run(
        "wrong settings on the machines",
        () ->
            RecentHeads.of(catalog, now)
                .wrongSettings()
                .forEach(wrong -> warnings.accept(wrong.finding())));
  }

  public BackDecisions ifThePlanGoesBack(Backups backups, PlanDefinition draft, BackCheck check)
      throws IOException {
    return CHECKS.ask(
        "locks or users that have changed since the point", () -> backups.compare(draft, check));
  }

  public void beforeWritingThePlan(PlanDefinition draft, OperatorDecisions decisions)
      throws IOException {
    CHECKS.run(
        "wrong names of lost or absent machines", () -> decisions.requireFit(draft, List.of()));
  }

  /// Runs before the plan is written, and for a plan that is open already.
  ///
  /// @return this machine's member, if it runs and must be left out of the lost members
  public Optional<Peer> beforeRecordingTheDecisions(
      LostMembers members, OperatorDecisions decisions) throws IOException {
    return CHECKS.ask("a lost member that runs", () -> members.requireNoneRunning(decisions));
  }
}
