package io.fireweed.archive.object;

import java.time.Instant;
import java.util.List;

/// A cluster that was made from a point.
///
/// @param startRevision where it starts: above `revision` after a bump
/// @param saw the histories that the operator could choose from
public record RestoreRecord(
    String history,
    long revision,
    long startRevision,
    long clusterId,
    Instant time,
    List<String> saw) {
  public RestoreRecord {
    saw = List.copyOf(saw);
  }

  public static RestoreRecord of(Label label) {
    return new RestoreRecord(
        label.text("history"),
        label.number("from"),
        label.number("to"),
        label.number("cluster-id"),
        label.time("time"),
        label.all("saw"));
  }

  /// @param serial how many restores were recorded before
  public Label label(long serial) {
    return Label.of(ObjectKind.RESTORE, revision, startRevision, serial, time)
        .with("history", history)
        .with("cluster-id", clusterId)
        .withAll("saw", saw);
  }
}
