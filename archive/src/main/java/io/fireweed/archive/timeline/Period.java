package io.fireweed.archive.timeline;

import io.fireweed.archive.catalog.Moment;
import java.time.Duration;
import java.util.Optional;

/// Which part of the past to read: what came after one moment, up to and with another.
///
/// @param history the id of a folder, where histories contradict each other
public record Period(Start since, Moment until, Optional<String> history) {
  /// Where a period begins.
  public sealed interface Start {
    /// With the oldest revision that there is.
    record Oldest() implements Start {}

    /// So long before the last backup of the period, or with the oldest revision.
    record Recent(Duration span) implements Start {}

    /// After a moment. If the backups begin later, that is told.
    record After(Moment moment) implements Start {}
  }
}
