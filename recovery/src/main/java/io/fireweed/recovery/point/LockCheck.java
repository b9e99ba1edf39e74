package io.fireweed.recovery.point;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.format.schema.Revision;
import io.fireweed.recovery.locks.LockSearch;
import io.fireweed.recovery.locks.StaleLocks;
import java.io.IOException;
import java.util.Set;

/// Searches a point that is to be restored for stale locks, and tells the listener the result.
record LockCheck(LockSearch search, PointListener listener) {
  /// {@return the rows to leave out}
  Set<Revision> of(OpenPoint point) {
    return tell(search.inFile(point.history(), point.revision()));
  }

  /// {@return the rows to leave out}
  Set<Revision> of(RepositoryPoint point, Moment asked) throws IOException {
    if (asked instanceof Moment.Latest) {
      return tell(StaleLocks.NONE);
    }
    StaleLocks stale;
    try {
      stale =
          search.inBackups(point.catalog(), point.built(), point.scratch(), listener.progress());
    } finally {
      listener.stepsEnded();
    }
    return tell(stale);
  }

  private Set<Revision> tell(StaleLocks stale) {
    switch (search.policy()) {
      case KEEP ->
          stale
              .findWarning(
                  "to leave those keys out, restore or extract the point with a bump and --drop-stale-locks")
              .ifPresent(warning -> listener.hear(new PointRemark.LocksKept(warning)));
      case DROP -> listener.hear(new PointRemark.LocksDropped(stale));
    }
    return stale.droppedRows(search.policy());
  }
}
