package io.fireweed.restore.plan;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;

/// The logs of one cluster id, of which some begin with a restore that the others have not seen.
///
/// `etcdutl snapshot restore` keeps the ids, and its bump puts an old snapshot above every later
/// write. Neither revisions nor terms tell then which side counts, so the operator must.
///
/// The operator cancels the plan, and gives one side `--directory ignore`. The new cluster starts
/// beyond the revisions of both.
public final class RivalLogs {
  private RivalLogs() {}

  /// Refuses if a disk was bumped since the backups, and another of its cluster ends below that.
  ///
  /// @param plan its id
  public static void requireNone(String plan, SortedMap<String, Report> reports) {
    for (Report report : reports.values()) {
      long bump = report.trace().traits().bumpRevision();
      Predicate<Report> isOfCluster =
          other ->
              other.whole().end().index() > 0
                  && (other.trace().cluster() == report.trace().cluster()
                      // A db without its log names no cluster.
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
