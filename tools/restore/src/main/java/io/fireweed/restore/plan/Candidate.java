package io.fireweed.restore.plan;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.restore.salvage.LogPosition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A state that the new cluster could start from.
///
/// @param base in the repository
/// @param last the last object of the repository on the way from there
/// @param tail what a surviving disk or ticks add to that
/// @param end of the log that gave it; the start if none did
/// @param losses what it is known to lack
public record Candidate(
    long revision,
    ObjectName base,
    ObjectName last,
    Optional<ObjectName> tail,
    LogPosition end,
    List<String> losses) {
  public Candidate {
    losses = List.copyOf(losses);
  }

  /// {@return the offer of the repository alone}
  ///
  /// @param ticked the segment that was made of the point's ticks, since no plan names a tick
  public static Candidate of(BuiltPoint point, Optional<ObjectName> ticked) {
    return new Candidate(
        point.revision(),
        point.chain().base(),
        point.chain().needed().getLast(),
        ticked,
        LogPosition.START,
        point.losses().stream().map(Advice::text).toList());
  }

  /// {@return until when the backups in this offer have every write} Ticks go on after a run.
  ///
  /// @param lastRun when the last backup run read the cluster
  public Instant savedUntil(Instant lastRun) {
    return tail.flatMap(ObjectName::time).filter(lastRun::isBefore).orElse(lastRun);
  }

  static Candidate of(Label label, String prefix) {
    return new Candidate(
        label.number(prefix + "revision"),
        label.name(prefix + "base"),
        label.name(prefix + "last"),
        label.find(prefix + "tail").map(_ -> label.name(prefix + "tail")),
        new LogPosition(label.number(prefix + "term"), label.number(prefix + "index")),
        label.all(prefix + "loss"));
  }

  Label into(Label label, String prefix) {
    return label
        .with(prefix + "revision", revision)
        .with(prefix + "base", base.text())
        .with(prefix + "last", last.text())
        .withAll(prefix + "tail", tail.stream().map(ObjectName::text).toList())
        .with(prefix + "term", end.term())
        .with(prefix + "index", end.index())
        .withAll(prefix + "loss", losses);
  }
}
