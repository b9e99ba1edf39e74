package io.fireweed.restore.plan;

import java.util.Locale;

/// The kinds of files of a plan, in the order in which they are written. Most steps are about one
/// member.
public enum Step {
  OPEN,
  /// A machine knows addresses that belong to no member of the plan.
  ADDRESSES,
  /// A machine has found other voters than the backups have recorded.
  VOTERS,
  /// A machine has found that its member does not run, and has changed nothing yet. It renews this
  /// step while it waits.
  DOWN,
  /// The operator has declared with `--lost` that a member does not run.
  LOST,
  /// The operator has declared with `--without` that the plan must not wait for a machine.
  WITHOUT,
  /// The operator has asked to drop the log entries that are not known to be committed.
  DROP,
  /// A machine says whether its disk has the authentication that the backups lack.
  AUTH,
  /// The operator has allowed a new cluster without the authentication that the old cluster had.
  UNPROTECTED,
  /// A machine has stopped its member, and reports what its disk holds.
  REPORT,
  /// The recovery point is fixed.
  POINT,
  /// A member has been built and is about to start. It is never built from this plan again.
  BUILT,
  /// A new member votes, and has caught up.
  IN,
  /// The members that the plan has left out are no longer expected. Either the new cluster has had
  /// as many voters as planned, or the operator has said that it is to stay smaller.
  SETTLED,
  CANCELLED,
  /// The operator has declared that the new members do not run and never will, so the old cluster
  /// may run again.
  ABANDONED;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
