package io.fireweed.archive.health;

import io.fireweed.archive.catalog.Span;
import io.fireweed.format.wire.Bytes;

/// Revisions that the backups lack, and why. Commands print a gap as a hole.
///
/// @param times when they were written; unknown until [RevisionDates] has dated the gap
public record Gap(Span span, Kind kind, String cause, TimeSpan times) {
  public Gap(Span span, Kind kind, String cause) {
    this(span, kind, cause, TimeSpan.UNKNOWN);
  }

  /// Why the revisions are missing.
  public enum Kind {
    NEVER_SAVED,
    EXPIRED,
    /// The store has the objects, but must fetch them back from its archive first.
    ARCHIVED,
    LOST
  }

  /// {@return whether the revisions are missing for another reason than retention}
  public boolean isLoss() {
    return kind != Kind.EXPIRED;
  }

  public String told() {
    return "the changes of "
        + (span.first() == span.last() ? "revision " : "the revisions ")
        + span
        + ": "
        + Bytes.ofUtf8(cause)
        + toldTimes();
  }

  /// {@return the times in brackets after a blank; empty if they are unknown}
  public String toldTimes() {
    return times.equals(TimeSpan.UNKNOWN) ? "" : " (" + times.told() + ")";
  }
}
