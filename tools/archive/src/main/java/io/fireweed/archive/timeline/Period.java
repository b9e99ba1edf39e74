package io.fireweed.archive.timeline;

import io.fireweed.archive.catalog.Moment;
import java.time.Duration;
import java.util.Optional;

/// The part of the past to read: after one moment, up to and including another.
///
/// @param history the id of a folder, to choose among histories that contradict each other
public record Period(Start since, Moment until, Optional<String> history) {
  /// Where a period begins.
  public sealed interface Start {
    /// The period begins with the oldest saved revision.
    record Oldest() implements Start {}

    /// The period begins this long before its last backup, but not before the oldest revision.
    record Recent(Duration span) implements Start {}

    /// The period begins after a moment. If the backups begin later, the reader gets a warning.
    record After(Moment moment) implements Start {}
  }
}
