package io.fireweed.archive.compare;

import java.time.Duration;

/// The times by which a command guesses what the operator intended, and allows for clocks that
/// differ. They decide whether a difference still matters, and never whether two states differ.
public final class GracePeriods {
  /// After this long, a restore, a recovery or a change of members counts as intended. Commands
  /// stop reporting what it has left behind, and anybody may have the old addresses.
  public static final Duration SETTLED = Duration.ofDays(1);

  /// A backup of this age no longer describes the cluster.
  public static final Duration STALE_BACKUP = Duration.ofDays(1);

  /// A recovery plan expires after this long.
  public static final Duration OPEN_PLAN = Duration.ofDays(1);

  /// A directory that was moved aside is ignored once the cluster has run this long without it.
  public static final Duration MOVED_DIRECTORY = Duration.ofDays(7);

  /// The address of a member that is no longer listed is still probed for this long.
  public static final Duration FORMER_ADDRESS = Duration.ofDays(30);

  /// Within this time, an equal call of `restore` is the same restore on the next machine.
  public static final Duration REPEATED_RESTORE = Duration.ofHours(1);

  /// The old cluster may run for this long after a plan or a restore was made to replace it. If it
  /// runs for longer, the plan or restore counts as forgotten.
  public static final Duration SWITCHOVER = Duration.ofMinutes(30);

  /// A machine that has missed this many backup runs has stopped.
  public static final int MISSED_RUNS = 20;

  /// How much the clocks of two machines may differ.
  public static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  /// A backup run that read from a cluster just before it ended may be dated this much later than
  /// the start of the next cluster.
  public static final Duration LATE_BACKUP = Duration.ofSeconds(5);

  /// The same allowance while a recovery makes sure that the old cluster is down. It is shorter,
  /// because a mistake there leaves two clusters running.
  public static final Duration LATE_BACKUP_WHILE_FENCING = Duration.ofSeconds(2);

  /// A machine that has been silent for this long counts as gone. It is longer than a repair.
  public static final Duration GONE = Duration.ofDays(7);

  private GracePeriods() {}
}
