package io.fireweed.backup.state.run;

import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LiveCluster;
import java.util.Optional;

/// Holds an attempt's decision whether the cluster continues this machine's history, or why a new
/// history begins.
public final class HistoryDecision {
  private final RunState run;
  private final LiveCluster cluster;
  private final AnsweringMember member;

  /// Why a new history begins, if one does.
  private Optional<String> newHistoryCause;

  /// Whether the cluster does continue this machine's previous history, so that a new history
  /// begins only to record a conflict with other histories.
  private boolean continuesParent;

  /// Starts from what the first read of the member has shown.
  public HistoryDecision(
      RunState run, LiveCluster cluster, AnsweringMember member, Optional<String> newHistoryCause) {
    this.run = run;
    this.cluster = cluster;
    this.member = member;
    this.newHistoryCause = newHistoryCause;
  }

  /// {@return whether the cluster still counts as the saved cluster, because no check has asked for
  /// a new history}
  public boolean continuesHead() {
    return newHistoryCause.isEmpty();
  }

  public Optional<String> findNewHistoryCause() {
    return newHistoryCause;
  }

  public boolean continuesParent() {
    return continuesParent;
  }

  /// Requests a new history, whose record will name the histories that the cluster contradicts.
  public void beginNewHistory(String cause) {
    continuesParent |= newHistoryCause.isEmpty();
    newHistoryCause = newHistoryCause.or(() -> Optional.of(cause));
  }

  /// Records that the member contradicts the backups. One member may be damaged, so the attempt
  /// fails until most members have contradicted them. Only then is a new history requested.
  public void recordContradiction(String cause) {
    run.distrust(cluster, member, cause + " at " + member);
    newHistoryCause = Optional.of(cause);
  }

  public void recordDifferenceAt(long revision) {
    recordContradiction(differenceAt(revision));
  }

  /// {@return the cause that is recorded when a member has other rows up to a saved revision}
  public static String differenceAt(long revision) {
    return "revision " + revision + " read differently";
  }
}
