package io.fireweed.agent.maintenance;

import io.fireweed.agent.maintenance.ClusterState.MemberState;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Decides when the agents compact in place of Kubernetes. Its API server writes a key before each
/// compaction, and NOSPACE refuses that write.
///
/// The first compaction of an alarm waits for two backup runs, so that every machine has saved the
/// last writes, and one compaction is enough. Deletions go on during the alarm, and each compaction
/// earns the members another pause. So the next compaction waits for ten runs.
final class KubernetesRelief {
  /// The key that the API server writes.
  static final String KEY = "compact_rev_key";

  private static final int RUNS_BEFORE_FIRST = 2;
  private static final int RUNS_BETWEEN = 10;

  private final Duration every;
  private final LongSupplier nanoTime;
  private boolean wasFull;
  private boolean wasCompacted;
  private long compactRevision;
  private long dueNanos;

  enum Stage {
    /// The cluster is not of Kubernetes, or its voters do not lack room.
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

  /// Notes a look at the cluster, and returns what follows from the looks so far.
  ///
  /// @param hasKey asks the cluster for [#KEY]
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
