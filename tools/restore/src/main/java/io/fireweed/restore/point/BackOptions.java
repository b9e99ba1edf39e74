package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.format.fault.Advice;
import io.fireweed.restore.later.UsersChoice;
import io.fireweed.restore.locks.LockPolicy;
import io.fireweed.restore.plan.StoredSentences;
import java.util.Optional;
import java.util.function.Predicate;

/// What the operator wants of a cluster that goes back in time.
///
/// @param locks only [LockPolicy#KEEP] works without a bump
/// @param users nothing if the operator has not chosen
public record BackOptions(LockPolicy locks, Optional<UsersChoice> users) {
  public static final BackOptions DEFAULT =
      new BackOptions(LockPolicy.DROP_OR_ASK, Optional.empty());

  /// {@return the losses of a point that do not matter, because it gets the newest users}
  public Predicate<Advice> excused(Moment asked) {
    return users.equals(Optional.of(UsersChoice.NEWEST)) && !(asked instanceof Moment.Latest)
        ? StoredSentences::isAboutUsers
        : _ -> false;
  }
}
