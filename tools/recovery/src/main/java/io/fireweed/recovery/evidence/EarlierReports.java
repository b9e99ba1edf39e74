package io.fireweed.recovery.evidence;

import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Candidate;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.plan.UnusedReport;
import io.fireweed.restore.salvage.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Handles the writes that machines uploaded from their disks for earlier recovery plans which
/// never created a cluster. The current plan reuses those writes, or reports them as missing.
public record EarlierReports(CommandContext context, Plan plan) {
  /// Names the field in which a disk report records how far the backups reached when the disk was
  /// compared with them.
  public static final String SAVED = "saved";

  /// Returns a machine's disk report, extended by the writes of an earlier plan's report if the
  /// earlier report reaches a higher revision. If those writes cannot be reused, the machine's own
  /// are reported as missing.
  ///
  /// A machine without an intact log also considers the earlier reports of machines that the
  /// current plan leaves out.
  public Report orBest(Report now, String nameInPlan) throws IOException {
    long revision = now.whole().revision();
    Optional<UnusedReport> best =
        reportsOfThisGeneration().stream()
            .filter(earlier -> isBeyond(earlier, revision))
            .filter(earlier -> speaksFor(earlier.nameInPlan(), nameInPlan, now))
            .max(Comparator.comparingLong(UnusedReport::revision));
    if (best.isEmpty()) {
      return now;
    }
    Report then = best.get().report();
    if (!canCarryOver(best.get(), now)) {
      return best.get().nameInPlan().equals(nameInPlan)
          ? now.withUnsaved(best.get().revision(), describe(best.get(), revision))
          : now;
    }
    for (Candidate candidate : List.of(then.committed(), then.whole())) {
      context.dbOperations().carryOver(best.get().plan(), plan, candidate.tail().orElseThrow());
    }
    return now.withCandidatesOf(
        then,
        now.disk()
            + "; what %s has reported to plan %s is used"
                .formatted(best.get().nameInPlan(), best.get().plan().id()));
  }

  private boolean speaksFor(String earlierName, String nameInPlan, Report now) {
    if (earlierName.equals(nameInPlan)) {
      return true;
    }
    return now.witness().isEmpty() && isLeftOut(earlierName, context.options().decisions());
  }

  private boolean canCarryOver(UnusedReport earlier, Report now) throws IOException {
    boolean offersOnlyBackups = now.whole().end().equals(LogPosition.START);
    boolean followsSameBackup = earlier.report().whole().last().equals(now.whole().last());
    if (!offersOnlyBackups || !followsSameBackup) {
      return false;
    }
    // A member started with `--force-new-cluster` may be the reason why the earlier plan was
    // cancelled, so that member's writes are reused only with `--directory use`.
    return !earlier.isForced() || context.options().directory() == NodeOptions.Directory.USE;
  }

  private boolean isLeftOut(String nameInPlan, OperatorDecisions decisions) {
    if (!plan.definition().names().contains(nameInPlan)) {
      return true;
    }
    if (plan.has(Step.WITHOUT, nameInPlan) || plan.isLost(nameInPlan)) {
      return true;
    }
    return decisions.without().contains(nameInPlan) || decisions.lost().contains(nameInPlan);
  }

  /// Describes the writes that were reported to earlier plans and are missing from a restore point.
  /// Either their machine has not reported again, or the cluster has continued without them.
  public List<String> losses(long revision) throws IOException {
    List<String> losses = new ArrayList<>();
    for (UnusedReport one : reportsOfThisGeneration()) {
      if (isBeyond(one, revision) && !plan.has(Step.REPORT, one.nameInPlan())) {
        losses.add(describe(one, revision));
      } else if (!one.isForced()
          && one.differsFrom(context.backups().catalog(), context.generationOf(plan))) {
        losses.add(one.toldPassed());
      }
    }
    return losses;
  }

  private static String describe(UnusedReport one, long found) {
    return StoredSentences.beyondThisPlan(one.told(), found);
  }

  private static boolean isBeyond(UnusedReport one, long revision) {
    return one.revision() > revision && !RestoreGraph.isBumpBetween(revision, one.revision());
  }

  private List<UnusedReport> reportsOfThisGeneration() throws IOException {
    List<Plan> earlier =
        context.plans().all().stream()
            .filter(one ->
                plan.definition().at().isEmpty()
                    && one.definition().number() < plan.definition().number())
            .toList();
    List<UnusedReport> found = new ArrayList<>();
    for (UnusedReport one : UnusedReport.all(earlier)) {
      if (one.isFor(context.generationOf(plan))) {
        found.add(one);
      }
    }
    return found;
  }

  /// Finds the revision that the backups had reached when a member's disk was compared with them.
  public static Optional<Long> findCompared(Plan plan, String member) throws IOException {
    return plan.find(Step.REPORT, member)
        .filter(label -> label.find(SAVED).isPresent())
        .map(label -> label.number(SAVED));
  }
}
