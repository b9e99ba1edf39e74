package io.fireweed.agent.maintenance;

import io.fireweed.agent.maintenance.ClusterState.MemberState;
import io.fireweed.kubernetes.key.CompactionKey;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Decides when the agents compact in place of Kubernetes. Its API server writes a key before each
/// compaction, so it cannot compact while NOSPACE refuses writes.
///
/// The first compaction during an alarm waits for two backup runs. By then every machine has saved
/// the last writes, so one compaction is enough. Deletions continue during the alarm, but each
/// further compaction makes the members pause for another defragmentation. So later compactions
/// wait for ten runs.
final class KubernetesRelief {
  /// The key that the API server writes before it compacts.
  static final String KEY = CompactionKey.NAME;

  private static final int RUNS_BEFORE_FIRST = 2;
  private static final int RUNS_BETWEEN = 10;

  private final Duration every;
  private final LongSupplier nanoTime;
  private boolean wasFull;
  private boolean wasCompacted;
  private long compactRevision;
  private long dueNanos;

  enum Stage {
    /// There is no NOSPACE alarm, every voter has room, or Kubernetes does not use the cluster.
    NOT_NEEDED,
    BEFORE_FIRST,
    DUE,
    BETWEEN
  }

  /// @param every the time between backup runs
  KubernetesRelief(Duration every, LongSupplier nanoTime) {
    this.every = every;
    this.nanoTime = nanoTime;
  }

  /// Records the cluster's newest state, and returns the stage that the cluster has reached.
  ///
  /// @param hasKey asks the cluster whether it has [#KEY]
  Stage after(ClusterState cluster, BooleanSupplier hasKey) {
    long now = nanoTime.getAsLong();
    if (!wasFull || cluster.compactRevision() != compactRevision) {
      wasCompacted = wasFull;
      dueNanos = now + every.toNanos() * (wasCompacted ? RUNS_BETWEEN : RUNS_BEFORE_FIRST);
    }
    wasFull = cluster.isFull();
    compactRevision = cluster.compactRevision();
    if (!cluster.isFull()
        || cluster.voters().stream().allMatch(MemberState::hasRoom)
        || !hasKey.getAsBoolean()) {
      return Stage.NOT_NEEDED;
    }
    if (now - dueNanos >= 0) {
      return Stage.DUE;
    }
    return wasCompacted ? Stage.BETWEEN : Stage.BEFORE_FIRST;
  }
}
