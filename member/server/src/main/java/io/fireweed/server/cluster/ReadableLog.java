package io.fireweed.server.cluster;

import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.server.log.DurableLog;
import io.fireweed.server.state.LiveState;
import io.fireweed.server.state.RaftImage;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this member's log one that etcd 3.7 can read, so that its members can join: what those of
/// 3.4 and 3.5 wrote in the form of the v2 API leaves it ahead of other entries. Members of ours
/// write that form too, while somebody in a new cluster is silent.
///
/// As long as a member of 3.4 or 3.5 is there nothing is done: it would write more, and etcd 3.7
/// cannot stand beside it anyway. Every member sees to its own log, for any may lead when somebody
/// joins.
///
/// A step that somebody else takes. It blocks until the others have answered.
public final class ReadableLog {
  private static final Logger LOG = LoggerFactory.getLogger(ReadableLog.class);

  private final DurableLog entries;
  private final LiveState state;
  private final VersionSurvey survey;
  private final BooleanSupplier isNeeded;

  /// @param state what this log was applied to
  /// @param isNeeded whether the log is to stay whole while no member of Go's is there
  public ReadableLog(
      DurableLog entries, LiveState state, VersionSurvey survey, BooleanSupplier isNeeded) {
    this.isNeeded = isNeeded;
    this.entries = entries;
    this.state = state;
    this.survey = survey;
  }

  /// Does what there is to do.
  public void look() throws IOException {
    long last = entries.lastV2Entry();
    if (last == 0 || state.durableIndex() < last || mustStay(survey.take())) {
      return;
    }
    RaftSnapshot taken;
    try (RaftImage image = state.raftImage()) {
      taken = image.raft();
    }
    LOG.atInfo()
        .addKeyValue("last-v2-entry", last)
        .addKeyValue("snapshot-index", taken.index())
        .log("letting go of entries that etcd 3.7 cannot read");
    entries.forgetV2Entries(taken);
  }

  private boolean mustStay(VersionSurvey.Outcome others) {
    return others.ofGo().isEmpty() ? isNeeded.getAsBoolean() : isAnyOld(others);
  }

  private static boolean isAnyOld(VersionSurvey.Outcome others) {
    return others.ofGo().stream()
        .anyMatch(release -> release.compareTo(EtcdRelease.V3_6.version()) < 0);
  }
}
