package io.fireweed.agent;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/// Decides what the thread that makes a cluster's backup runs does when it wakes up.
///
/// A change of users brings the next run forward, because only a full snapshot holds users. That
/// happens at most once in `backup.every`, so users that change all the time cost no more snapshots
/// than the regular runs would take. A further change is only recorded, and waits for the next run.
final class RunTurns {
  private final LongSupplier nanos;
  private final AtomicBoolean isRunWanted = new AtomicBoolean();
  private final AtomicBoolean haveUsersChanged = new AtomicBoolean();
  private long dueNanos;
  private OptionalLong snapshotNanos = OptionalLong.empty();

  enum Turn {
    RUN,
    RECORD_USERS,
    WAIT
  }

  RunTurns(LongSupplier nanos) {
    this.nanos = nanos;
    this.dueNanos = nanos.getAsLong();
  }

  /// Any thread may call this.
  void wantRun() {
    isRunWanted.set(true);
  }

  /// Any thread may call this.
  void noteChangedUsers() {
    haveUsersChanged.set(true);
  }

  Turn next(Duration every) {
    boolean isForUsers = haveUsersChanged.getAndSet(false);
    if (isRunWanted.getAndSet(false) || untilDue().isZero()) {
      return Turn.RUN;
    }
    if (!isForUsers) {
      return Turn.WAIT;
    }
    boolean isSnapshotRecent =
        snapshotNanos.stream().anyMatch(then -> nanos.getAsLong() - then < every.toNanos());
    return isSnapshotRecent ? Turn.RECORD_USERS : Turn.RUN;
  }

  /// @param beganNanos when the run began that has asked a member for a snapshot
  void noteSnapshot(long beganNanos) {
    snapshotNanos = OptionalLong.of(beganNanos);
  }

  void scheduleIn(Duration pause) {
    dueNanos = nanos.getAsLong() + pause.toNanos();
  }

  Duration untilDue() {
    return Duration.ofNanos(Math.max(0, dueNanos - nanos.getAsLong()));
  }
}
