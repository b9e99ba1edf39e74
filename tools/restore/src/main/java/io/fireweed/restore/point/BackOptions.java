package io.fireweed.restore.point;

import io.fireweed.restore.later.UsersChoice;
import io.fireweed.restore.locks.LockPolicy;
import java.util.Optional;

/// What the operator wants of a cluster that goes back in time.
///
/// @param locks [LockPolicy#DROP] needs a bump
/// @param users nothing if the operator has not chosen
public record BackOptions(LockPolicy locks, Optional<UsersChoice> users) {
  public static final BackOptions DEFAULT = new BackOptions(LockPolicy.DROP, Optional.empty());
}
