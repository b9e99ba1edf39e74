package io.fireweed.undo.usage;

import io.fireweed.archive.health.Gap;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.Timeline;
import java.util.ArrayList;
import java.util.List;

/// Says which figures suffer from what a timeline lacks. A base after a gap makes the sizes exact
/// again, so a gap before the period usually does not matter.
final class Shortfalls {
  private static final long NEVER = Long.MAX_VALUE;

  private final Timeline timeline;
  private final long countedCompactRevision;
  private final List<String> warnings = new ArrayList<>();
  private final List<String> losses = new ArrayList<>();

  /// The revision from which on all keys are known, after the rows so far.
  private long exactFrom = NEVER;

  private boolean isStartExact;

  Shortfalls(Timeline timeline, long countedCompactRevision) {
    this.countedCompactRevision = countedCompactRevision;
    this.timeline = timeline;
  }

  void base(long revision, long compactRevision) {
    exactFrom = compactRevision;
    if (revision <= timeline.after()) {
      isStartExact = compactRevision <= timeline.after();
    }
  }

  void gap(Gap gap) {
    exactFrom = NEVER;
    isStartExact &= gap.span().first() > timeline.after();
    if (gap.span().last() > timeline.after()) {
      (gap.isLoss() ? losses : warnings).add("the writes do not include " + gap.told());
    }
  }

  void restored(Restoration restoration) {
    if (restoration.leftChangesBehind()) {
      warnings.add(
          "the cluster was restored to revision "
              + restoration.revision()
              + " in this period; the old cluster's later writes are not counted");
    }
  }

  List<String> warnings() {
    List<String> all = new ArrayList<>(timeline.warnings());
    all.addAll(warnings);
    if (exactFrom != NEVER && exactFrom > countedCompactRevision) {
      all.add(
          "the size of old revisions may be wrong, because a full snapshot with a later compaction had to be read");
    }
    if (!isStartExact) {
      all.add(
          "the growth may be wrong, because the backups lack the keys of revision "
              + timeline.after());
    }
    return all;
  }

  List<String> losses() {
    List<String> all = new ArrayList<>(timeline.losses());
    all.addAll(losses);
    if (exactFrom > timeline.upTo()) {
      all.add(
          "keys and sizes may be wrong, because no intact backups lead to revision "
              + timeline.upTo());
    }
    return all;
  }
}
