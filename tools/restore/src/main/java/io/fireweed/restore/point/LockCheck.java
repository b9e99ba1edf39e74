package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.schema.Revision;
import io.fireweed.restore.locks.DroppedLocks;
import io.fireweed.restore.locks.LockPolicy;
import io.fireweed.restore.locks.LockSearch;
import io.fireweed.restore.locks.StaleLocks;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/// Searches a point that is to be restored for stale locks, and tells the listener the result.
///
/// @param isBumped whether the restore has the bump that leaving keys out requires
record LockCheck(LockSearch search, boolean isBumped, PointListener listener) {
  LeftOut of(OpenPoint point) {
    return new LeftOut(tell(search.inFile(point.history(), point.revision())), Optional.empty());
  }

  LeftOut of(RepositoryPoint point, Moment asked) throws IOException {
    StaleLocks stale = StaleLocks.NONE;
    if (!(asked instanceof Moment.Latest)) {
      try {
        stale =
            search.inBackups(point.catalog(), point.built(), point.scratch(), listener.progress());
      } finally {
        listener.stepsEnded();
      }
    }
    Optional<DroppedLocks> locks =
        search.policy() == LockPolicy.DROP ? Optional.of(DroppedLocks.of(stale)) : Optional.empty();
    return new LeftOut(tell(stale), locks);
  }

  /// Leaves out what an earlier restore has left out, and warns of locks that have moved since.
  LeftOut repeat(RepositoryPoint point, EarlierRestore earlier) throws IOException {
    StaleLocks stale;
    try {
      stale =
          LockSearch.inRecentChanges(
              point.catalog(),
              point.built(),
              earlier.record().time(),
              point.scratch(),
              listener.progress());
    } finally {
      listener.stepsEnded();
    }
    listener.hear(new PointRemark.Repeated(earlier.toldAsRepeated()));
    stale
        .beyond(earlier.leftOut().locks().orElseThrow())
        .findWarning(
            Advice.of("to leave those keys out too, restore every member with another --token"))
        .ifPresent(warning -> listener.hear(new PointRemark.LocksKept(warning)));
    return earlier.leftOut();
  }

  private Set<Revision> tell(StaleLocks stale) {
    switch (search.policy()) {
      case KEEP ->
          stale
              .findWarning(
                  Advice.of(
                      "to leave those keys out, restore or extract the point with "
                          + (isBumped ? "" : "a bump and ")
                          + "--drop-stale-locks"))
              .ifPresent(warning -> listener.hear(new PointRemark.LocksKept(warning)));
      case DROP -> listener.hear(new PointRemark.LocksDropped(stale));
    }
    return stale.droppedRows(search.policy());
  }
}
