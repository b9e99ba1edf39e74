package io.fireweed.restore.salvage;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.wal.LogMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// What `member/durable.mark` says about the log beside it. Fireweed's members record in that file
/// how far the log was synced. Upstream's members have no such file.
public sealed interface MarkEvidence {
  /// Nothing: there is no mark, the log reaches it, or another program has gone on with the log.
  record NoObjection() implements MarkEvidence {}

  /// The log ends before the mark, so it has lost its end.
  record EndLost(LogMark mark) implements MarkEvidence {}

  /// There is a mark, and it cannot be read any more: the log may have lost its end.
  record Damaged(String damage) implements MarkEvidence {}

  /// Looks at a mark without changing it. Damage is a result and not an exception.
  static MarkEvidence look(Disk disk, Path path, LogEvidence log) {
    if (!(log instanceof LogEvidence.Present present)) {
      return new NoObjection();
    }
    try {
      return disk.exists(path) ? look(disk, path, present) : new NoObjection();
    } catch (IOException | Fault unreadable) {
      return new Damaged(path + ": cannot be read: " + FailureText.of(unreadable));
    }
  }

  private static MarkEvidence look(Disk disk, Path path, LogEvidence.Present log)
      throws IOException {
    try (DiskFile file = disk.openRead(path)) {
      Optional<LogMark> newest = LogMark.newest(file).map(LogMark.Slot::mark);
      if (newest.isEmpty()) {
        return new Damaged(path + ": both of its slots are damaged");
      }
      LogMark mark = newest.get();
      return mark.isReachedBy(log.survey()) || mark.isOvertakenBy(log.survey())
          ? new NoObjection()
          : new EndLost(mark);
    }
  }
}
