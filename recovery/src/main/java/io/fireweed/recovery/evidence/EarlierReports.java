package io.fireweed.recovery.evidence;

import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Offer;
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

/// Reuses the writes that disks have uploaded for earlier plans that created no cluster, or reports
/// those writes as missing.
public record EarlierReports(Node node, Plan plan) {
  /// The field of a report with the revision of the backups with which its disk was compared.
  public static final String SAVED = "saved";

  /// {@return a machine's report, or an earlier report if that has more writes}
  ///
  /// A machine that adds nothing also uses the reports of machines that are left out. A forced
  /// member may be why the earlier plan was cancelled, so its report needs `--directory use`.
  Report orBest(Report now, String seat) throws IOException {
    long revision = now.whole().revision();
    OperatorDecisions decisions = node.options().decisions();
    Optional<UnusedReport> best =
        ofThisLine().stream()
            .filter(one -> isBeyond(one, revision))
            .filter(
                one ->
                    one.seat().equals(seat)
                        || (now.witness().isEmpty() && isLeftOut(one.seat(), decisions)))
            .max(Comparator.comparingLong(UnusedReport::revision));
    if (best.isEmpty()) {
      return now;
    }
    Report then = best.get().report();
    if (!now.whole().end().equals(LogPosition.START)
        || !then.whole().last().equals(now.whole().last())
        || (best.get().isForced() && node.options().directory() != NodeOptions.Directory.USE)) {
      return best.get().seat().equals(seat)
          ? now.withUnsaved(best.get().revision(), describe(best.get(), revision))
          : now;
    }
    for (Offer offer : List.of(then.committed(), then.whole())) {
      node.dbOperations().carryOver(best.get().plan(), plan, offer.tail().orElseThrow());
    }
    return now.withOffersOf(
        then,
        now.disk()
            + "; what %s has reported to plan %s is used"
                .formatted(best.get().seat(), best.get().plan().id()));
  }

  private boolean isLeftOut(String seat, OperatorDecisions decisions) {
    return !plan.opening().names().contains(seat)
        || plan.has(Step.WITHOUT, seat)
        || plan.isLost(seat)
        || decisions.without().contains(seat)
        || decisions.lost().contains(seat);
  }

  /// {@return the reported writes that a point at this revision lacks} Either their machine has not
  /// reported again, or the cluster has continued without them.
  public List<String> losses(long revision) throws IOException {
    List<String> losses = new ArrayList<>();
    for (UnusedReport one : ofThisLine()) {
      if (isBeyond(one, revision) && !plan.has(Step.REPORT, one.seat())) {
        losses.add(describe(one, revision));
      } else if (!one.isForced()
          && one.differsFrom(node.backups().catalog(), node.generationOf(plan))) {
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

  private List<UnusedReport> ofThisLine() throws IOException {
    List<Plan> earlier =
        node.plans().all().stream()
            .filter(
                one ->
                    plan.opening().at().isEmpty()
                        && one.opening().number() < plan.opening().number())
            .toList();
    List<UnusedReport> found = new ArrayList<>();
    for (UnusedReport one : UnusedReport.all(earlier)) {
      if (one.isFor(node.generationOf(plan))) {
        found.add(one);
      }
    }
    return found;
  }

  /// {@return the revision of the backups against which a member's disk was held}
  public static Optional<Long> findCompared(Plan plan, String member) throws IOException {
    return plan.find(Step.REPORT, member)
        .filter(label -> label.find(SAVED).isPresent())
        .map(label -> label.number(SAVED));
  }
}
