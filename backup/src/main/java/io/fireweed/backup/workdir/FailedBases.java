package io.fireweed.backup.workdir;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/// Remembers bases that the store did not take, so that a store which refuses large objects does
/// not cost the cluster a snapshot in every run.
public record FailedBases(Workspace workspace) {
  private static final String NAME = "failed-bases";
  private static final int TRIES_WITHOUT_PAUSE = 3;
  private static final Duration PAUSE = Duration.ofMinutes(5);

  /// {@return whether too few uploads have failed to pause the next}
  public boolean areFew() throws IOException {
    return read().longAt(0) < TRIES_WITHOUT_PAUSE;
  }

  /// @throws UnavailableException if it is too early for another snapshot
  public void requireRetryDue(Instant now) throws IOException {
    Bytes noted = read();
    Duration since = Duration.between(Instant.ofEpochMilli(noted.longAt(Long.BYTES)), now).abs();
    if (noted.longAt(0) >= TRIES_WITHOUT_PAUSE && since.compareTo(PAUSE) < 0) {
      throw new UnavailableException(
          Code.BACKUP_FAILING,
          "a full snapshot is needed, but the last %d uploads failed; the next is tried in %d s"
              .formatted(noted.longAt(0), PAUSE.minus(since).toSeconds()),
          "to try now, and see why: fireweed save REPO -c FILE");
    }
  }

  /// Counts a base as failed until it is [#stored]: the process may be killed.
  public void tried(Instant now) throws IOException {
    workspace.keep(NAME, Bytes.ofLong(read().longAt(0) + 1).plus(Bytes.ofLong(now.toEpochMilli())));
  }

  public void stored() throws IOException {
    workspace.keep(NAME, Bytes.of(new byte[2 * Long.BYTES]));
  }

  private Bytes read() throws IOException {
    return workspace.find(NAME).orElse(Bytes.of(new byte[2 * Long.BYTES]));
  }
}
