package io.fireweed.restore.plan;

import java.util.Locale;

/// The files of a plan, in the order in which they come. Most are about one member.
public enum Step {
  OPEN,
  /// Its machine knows addresses that belong to no member of the plan.
  ADDRESSES,
  /// Its machine has found other voters than the backups saw.
  VOTERS,
  /// Its machine has found that it does not run, and has touched nothing. Renewed while it waits.
  DOWN,
  /// The operator says that it does not run.
  LOST,
  /// The operator does not wait for its machine.
  WITHOUT,
  /// The operator wants no entry that is not known to be committed.
  DROP,
  /// Its machine has stopped it, and tells what its disk holds.
  REPORT,
  /// The revision is fixed.
  POINT,
  /// Its directory is about to start: it is never built from this plan again.
  BUILT,
  /// It votes, and has caught up.
  IN,
  CANCELLED,
  /// The operator says that its members do not run, and never will: the old cluster may again.
  ABANDONED;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
