package io.fireweed.recovery.node;

import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.CurrentPlan;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.evidence.EarlierReports;
import io.fireweed.recovery.safety.ReportingChecks;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;

/// Waits until a plan's restore point is fixed. The first machine that sees all reports chooses the
/// point, and writes it into the plan.
record PointChoice(CommandContext context, CurrentPlan current, ReportingChecks checks) {
  /// More names would not fit into a label. The base and the last segment imply the other objects.
  private static final int MAX_NAMED_OBJECTS = 5000;

  void await(CheckRunner.Question<Boolean> mayChoose) throws IOException {
    while (!current.isPointChosen()) {
      if (mayChoose.answer()) {
        choose(current.plan());
      }
    }
  }

  private void choose(Plan plan) throws IOException {
    checks.beforeChoosingThePoint();
    RecoveryPoint recoveryPoint =
        RecoveryPoint.of(
            plan.reports(),
            plan.definition().oldVoters().size(),
            plan.starters(),
            plan.has(Step.DROP, "") ? UncommittedTail.DROP : UncommittedTail.KEEP);
    context.backups().refresh();
    checks.beforeFixingThePoint(recoveryPoint);
    plan.fix(
        recoveryPoint.lacking(
            new EarlierReports(context, plan).losses(recoveryPoint.candidate().revision())),
        context.backups().objects(recoveryPoint.candidate()).stream()
            .limit(MAX_NAMED_OBJECTS)
            .toList());
  }
}
