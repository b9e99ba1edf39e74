package io.fireweed.backup.check.attempt;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Position;
import io.fireweed.backup.check.continuity.Continuity;
import io.fireweed.backup.check.continuity.HistoryEnds;
import io.fireweed.backup.check.continuity.SameClusterCheck;
import io.fireweed.backup.check.continuity.SameClusterCheck.Question;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.MemberComparison;
import io.fireweed.backup.state.run.RunState;
import java.io.IOException;
import java.util.Optional;

/// Answers the questions of [SameClusterCheck] that an attempt asks right after its linearizable
/// read.
///
/// @param lastTickRevision the end of this machine's ticks beyond the head; 0 if there are none
record FirstReadCheck(
    RunState run, LiveCluster cluster, LinearizableRead now, Head head, long lastTickRevision) {

  /// {@return why a new history must begin, as far as the first read of the cluster shows}
  Optional<String> findDifference() throws IOException {
    return new SameClusterCheck()
        .answer(Question.COUNTERS, () -> continuity().findOtherCounters(head))
        .answer(
            Question.LAST_TICK,
            () -> now.revision() < lastTickRevision,
            "the revision went back from " + lastTickRevision + " to " + now.revision())
        .answer(
            Question.SIDE_OF_SPLIT,
            () -> !isOnSavedSide(),
            "only the other side of a split cluster answered")
        .answer(Question.FORMER_CLUSTER, this::findReturnOfFormerCluster)
        .findDifference();
  }

  private boolean isOnSavedSide() {
    MemberComparison comparison = new MemberComparison(now.member());
    return !LiveCluster.mayBeApart(head, now.member())
        || cluster.answering().stream()
            .filter(other -> other.follows() && !LiveCluster.mayBeApart(head, other))
            .anyMatch(other -> comparison.compare(other) instanceof MemberComparison.Agrees);
  }

  /// {@return the reason for a new history, if this machine last saved a wiped, empty cluster and
  /// the original cluster is now back}
  private Optional<String> findReturnOfFormerCluster() throws IOException {
    if (!Continuity.isOfEmptyCluster(head)
        || head.rivals().isEmpty()
        || now.revision() == head.revision()) {
      return Optional.empty();
    }
    HistoryEnds ends = new HistoryEnds(run.readCatalog(), run.workspace());
    for (Folder folder : ends.catalog().folders()) {
      Optional<Position> end =
          head.rivals().contains(folder.id()) ? ends.findPosition(folder) : Optional.empty();
      long revision = end.map(Position::revision).orElse(0L);
      if (isWatchable(revision)
          && continuity().compareByWatch(end.orElseThrow()) == Agreement.SAME) {
        return Optional.of("the keys of history " + folder.id() + " were back");
      }
    }
    return Optional.empty();
  }

  private boolean isWatchable(long revision) {
    return revision > 1
        && revision >= now.compactRevision()
        && revision <= now.revision()
        && now.revision() - revision <= Budget.WATCHED_REVISIONS;
  }

  private Continuity continuity() {
    return new Continuity(run.keys(), now);
  }
}
