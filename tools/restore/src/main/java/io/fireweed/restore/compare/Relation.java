package io.fireweed.restore.compare;

/// How a restore point relates to a saved state.
public enum Relation {
  /// The point has the rows with which the state ends, and the state has no later users.
  CONTAINS,
  /// The state has later revisions.
  BEHIND,
  /// The point has other rows at the revision with which the state ends.
  DIVERGED,
  /// The state has later changes of users or roles.
  LACKS_USERS,
  /// The state belongs to a later cluster, of which the point's repository has no backups.
  REPLACED,
  /// The state belongs to a cluster or history that a restore or the operator has left behind.
  LEFT_BEHIND,
  /// Nothing shows a loss, but the rows or the users could not be compared.
  UNKNOWN
}
