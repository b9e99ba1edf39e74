package io.fireweed.recovery.node;

import io.fireweed.recovery.plan.Offer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Report;
import io.fireweed.recovery.plan.Step;
import io.fireweed.recovery.salvage.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// What disks have added to plans that came to nothing. It lies in the repository, and a disk may
/// have died since.
record EarlierReports(Node node, Plan plan) {
  private record Earlier(Plan plan, String seat, Report report) {
    long revision() {
      return report.committed().revision();
    }

    String told(long found) {
      return "%s has reported revision %d to plan %s, and this one has %d"
          .formatted(seat, revision(), plan.id(), found);
    }
  }

  /// {@return a machine's report, or an earlier one with more in its place}
  ///
  /// A machine that adds nothing also stands in for those that are left out. A forced member may be
  /// why that plan was cancelled, so its report is used only if asked.
  Report orBest(Report now, String seat) throws IOException {
    long revision = now.whole().revision();
    Decisions decisions = node.orders().decisions();
    Optional<Earlier> best =
        beyond(revision).stream()
            .filter(
                one ->
                    one.seat().equals(seat)
                        || (now.witness().isEmpty() && isLeftOut(one.seat(), decisions)))
            .max(Comparator.comparingLong(Earlier::revision));
    if (best.isEmpty()) {
      return now;
    }
    Report then = best.get().report();
    if (!now.whole().end().equals(LogPosition.START)
        || !then.whole().last().equals(now.whole().last())
        || (then.trace().traits().isForced()
            && node.orders().directory() != Orders.Directory.USE)) {
      return best.get().seat().equals(seat)
          ? now.withUnsaved(best.get().revision(), best.get().told(revision))
          : now;
    }
    for (Offer offer : List.of(then.committed(), then.whole())) {
      node.workshop().carryOver(best.get().plan(), plan, offer.tail().orElseThrow());
    }
    return now.withOffersOf(
        then,
        now.disk()
            + "; what %s has reported to plan %s is used"
                .formatted(best.get().seat(), best.get().plan().id()));
  }

  private boolean isLeftOut(String seat, Decisions decisions) {
    return !plan.opening().names().contains(seat)
        || plan.has(Step.WITHOUT, seat)
        || plan.isLost(seat)
        || decisions.without().contains(seat)
        || decisions.lost().contains(seat);
  }

  /// {@return what machines that have no report now have reported beyond a revision}
  List<String> losses(long revision) throws IOException {
    return beyond(revision).stream()
        .filter(one -> !plan.has(Step.REPORT, one.seat()))
        .map(one -> one.told(revision))
        .toList();
  }

  private List<Earlier> beyond(long revision) throws IOException {
    List<Earlier> found = new ArrayList<>();
    for (Plan earlier : plan.opening().at().isEmpty() ? node.plans().all() : List.<Plan>of()) {
      if (earlier.opening().number() < plan.opening().number()
          && !earlier.hasReplaced()
          && node.lineOf(plan).folders().stream()
              .anyMatch(folder -> folder.id().equals(earlier.opening().history()))) {
        earlier.reports().forEach((seat, report) -> found.add(new Earlier(earlier, seat, report)));
      }
    }
    found.removeIf(
        one ->
            one.revision() <= revision
                || !DiskSalvage.isOfOneLife(revision, one.revision())
                || one.report().committed().tail().isEmpty());
    return found;
  }
}
