package io.fireweed.archive.point.choose;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.TickRun;
import java.util.Optional;

/// All objects that are replayed to build a revision: a base with its segments, and then ticks if
/// the revision lies beyond the segments.
public record ReplayPlan(BackupChain chain, Optional<TickRun> ticks, long revision) {
  public static ReplayPlan of(BackupChain chain) {
    return new ReplayPlan(chain, Optional.empty(), chain.revision());
  }

  /// {@return whether the revision is the end of the plan's last object, and no later segment is
  /// read}
  public boolean endsWithObject() {
    return chain.beyond().isEmpty()
        && chain.needed().getLast().to() == chain.revision()
        && ticks.map(run -> run.last().to()).orElse(chain.revision()) == revision;
  }
}
