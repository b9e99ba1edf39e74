package io.fireweed.backup.workdir;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/// Counts the failed uploads of full snapshots, so that a store which refuses large objects does
/// not cost the cluster a snapshot in every run.
public record FailedBases(Workspace workspace) {
  private static final String NAME = "failed-bases";
  private static final int TRIES_WITHOUT_PAUSE = 3;
  private static final Duration PAUSE = Duration.ofMinutes(5);

  /// {@return whether so few uploads of full snapshots have failed in a row that the next may start
  /// without a pause}
  public boolean areFew() throws IOException {
    return read().longAt(0) < TRIES_WITHOUT_PAUSE;
  }

  /// Enforces a pause after several uploads of full snapshots have failed.
  ///
  /// @throws UnavailableException if the pause is not over yet
  public void requireRetryDue(Instant now) throws IOException {
    Bytes noted = read();
    Duration since = Duration.between(Instant.ofEpochMilli(noted.longAt(Long.BYTES)), now).abs();
    if (noted.longAt(0) >= TRIES_WITHOUT_PAUSE && since.compareTo(PAUSE) < 0) {
      throw new UnavailableException(
          Code.BACKUP_FAILING,
          "a full snapshot is needed, but the last %d uploads failed; the next is tried in %d s"
              .formatted(noted.longAt(0), PAUSE.minus(since).toSeconds()),
          Advice.of("to try now, and see why: ").run("fireweed save REPO -c FILE"));
    }
  }

  /// Counts the upload of a full snapshot as failed in advance, because the process may be killed.
  /// [#stored] resets the count.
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
