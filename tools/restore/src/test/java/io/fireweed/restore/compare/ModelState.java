package io.fireweed.restore.compare;

import io.fireweed.archive.object.Position;
import io.fireweed.format.wire.Bytes;
import java.time.Instant;

/// A cluster at one moment. Each change takes a second, and one raft entry.
///
/// @param lastWrite stands for the rows of its last revision
public record ModelState(
    long clusterId, long revision, long lastWrite, long authRevision, long second) {
  public static final ModelState EMPTY = new ModelState(1, 1, 0, 1, 0);

  public ModelState write(long rows) {
    return new ModelState(clusterId, revision + 1, rows, authRevision, second + 1);
  }

  public ModelState changeUsers() {
    return new ModelState(clusterId, revision, lastWrite, authRevision + 1, second + 1);
  }

  /// @param after the last state of the old cluster
  public ModelState restoreAs(long id, long bump, ModelState after) {
    return new ModelState(id, revision + bump, lastWrite, authRevision, after.second + 1);
  }

  public Instant time() {
    return Instant.parse("2026-01-01T00:00:00Z").plusSeconds(second);
  }

  public Position position() {
    Bytes digest = Bytes.fromHex("%016x".formatted(lastWrite).repeat(4));
    return new Position(revision, digest, digest, digest);
  }
}
