package io.fireweed.restore.v2;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The moment from which times to live are counted.
public record TreeTime(Instant at, Witness witness) {
  /// Archives without times give their files 1970 or 1980.
  private static final Instant BEFORE_ETCD = Instant.parse("2013-01-01T00:00:00Z");

  /// Where the time comes from.
  public enum Witness {
    /// The leader's clock in the log.
    LOG,
    /// The time of the file that was written last.
    FILE,
    /// The operator.
    GIVEN
  }

  /// {@return the last known moment of the cluster, if anything is to expire}
  ///
  /// If a file is newer than the expiry of a key that still exists, the file was copied, and its
  /// time is of no use.
  public static Optional<TreeTime> find(RecoveredTree tree) throws IOException {
    Optional<Instant> logged = tree.store().clock();
    if (logged.isPresent()) {
      return Optional.of(new TreeTime(logged.get(), Witness.LOG));
    }
    // A file within an archive has no time on this machine.
    if (!Files.exists(tree.lastFile())) {
      return Optional.empty();
    }
    Instant written = Files.getLastModifiedTime(tree.lastFile()).toInstant();
    return tree.store()
        .firstExpiry()
        .filter(expiry -> written.isAfter(BEFORE_ETCD) && written.isBefore(expiry))
        .map(_ -> new TreeTime(written, Witness.FILE));
  }

  /// {@return what remains, rounded up as etcd does; 0 if nothing does}
  public long secondsUntil(Instant expiry) {
    return Math.max(0, Duration.between(at, expiry).plusSeconds(1).minusNanos(1).toSeconds());
  }
}
