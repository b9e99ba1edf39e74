package io.fireweed.restore.plan;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;

/// Detects reports with the same cluster id of which only some come from a restored data directory.
///
/// `etcdutl snapshot restore` keeps the ids, and its revision bump puts an old snapshot above every
/// later write. Neither revisions nor terms then show which side is right, so the operator must
/// choose.
///
/// To choose, the operator cancels the plan, and passes `--directory ignore` on the machines of one
/// side. The new cluster starts above the revisions of both sides.
public final class RivalLogs {
  private RivalLogs() {}

  /// Refuses if one disk had a revision bump after the last backup, and another disk of the same
  /// cluster ends below that bump.
  ///
  /// @param plan the plan's id
  public static void requireNone(String plan, SortedMap<String, Report> reports) {
    for (Report report : reports.values()) {
      long bump = report.trace().traits().bumpRevision();
      Predicate<Report> isOfCluster =
          other ->
              other.whole().end().index() > 0
                  && (other.trace().cluster() == report.trace().cluster()
                      // The cluster id is stored in the log, so a db without its log has none.
                      || other.trace().cluster() == 0);
      if (report.trace().cluster() != 0
          && reports.values().stream()
              .filter(isOfCluster)
              .anyMatch(other -> other.whole().revision() < bump)) {
        Predicate<Report> isBumped = other -> other.trace().traits().bumpRevision() == bump;
        List<String> bumped = names(reports, isOfCluster.and(isBumped));
        List<String> others = names(reports, isOfCluster.and(isBumped.negate()));
        throw new RefusedException(
            Code.PLAN_OUTDATED,
            "plan %s cannot choose between the disks: those of %s were restored with a bump to revision %d under the old cluster id, and those of %s were not; each side may have writes that the other lacks"
                .formatted(plan, bumped, bump, others),
            Advice.toRun("fireweed recover cancel REPO")
                .and(
                    "; then this command on each machine. To keep the writes of %s, add --directory ignore on %s; to keep the restored cluster, add it on %s instead. The side that gets it loses its own writes"
                        .formatted(others, bumped, others)));
      }
    }
  }

  private static List<String> names(SortedMap<String, Report> reports, Predicate<Report> wanted) {
    return reports.entrySet().stream()
        .filter(one -> wanted.test(one.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
