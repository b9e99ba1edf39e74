package io.fireweed.archive.object;

import java.time.Instant;
import java.util.List;

/// A cluster that was made from a point.
///
/// @param startRevision where it starts: above `revision` after a bump
/// @param saw the histories that the operator could choose from
/// @param reached how far the restored one was known to go then; [Long#MAX_VALUE] if not told
public record RestoreRecord(
    String history,
    long revision,
    long startRevision,
    long clusterId,
    Instant time,
    List<String> saw,
    long reached) {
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
        label.all("saw"),
        label.find("reached").isPresent() ? label.number("reached") : Long.MAX_VALUE);
  }

  /// @param serial how many restores were recorded before
  public Label label(long serial) {
    return Label.of(ObjectKind.RESTORE, revision, startRevision, serial, time)
        .with("history", history)
        .with("cluster-id", clusterId)
        .withAll("saw", saw)
        .with("reached", reached);
  }

  /// {@return whether the newest point was restored, and its cluster has gone on to that revision
  /// since}
  public boolean lacks(long known) {
    return revision >= reached && known > reached;
  }
}
