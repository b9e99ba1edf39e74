package io.fireweed.undo.changes;

import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.kubernetes.author.Authorship;
import io.fireweed.kubernetes.author.Version;
import io.fireweed.kubernetes.value.FieldChange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// A write that somebody made, and that is no consequence of another.
///
/// @param version the object that was written or deleted, if it can be read
/// @param isPutBack whether it writes an earlier version of an object
/// @param isNoise whether it is hidden unless noise is asked for
/// @param fields finds what an update has changed
record Deed(
    Edit edit,
    Optional<Version> version,
    Authorship author,
    boolean isPutBack,
    boolean isNoise,
    Supplier<List<FieldChange>> fields) {
  /// Where and when a deed was done.
  ///
  /// @param recordedMillis the API server's time; 0 if it has recorded none
  record Stamp(long revision, WriteTime seen, long recordedMillis) {
    /// Where no agent has watched, a pause is also measured in revisions.
    static final long MAX_PAUSE_REVISIONS = 1000;

    /// Without an agent, only the writes of one backup run are known to be close to each other.
    boolean isWithin(long pauseMillis, Stamp earlier) {
      if (recordedMillis != 0 && earlier.recordedMillis != 0) {
        return Math.abs(recordedMillis - earlier.recordedMillis) <= pauseMillis;
      }
      if (seen.isExact() || earlier.seen.isExact()) {
        return seen.byMillis() - earlier.seen.byMillis() <= pauseMillis;
      }
      return seen.byMillis() == earlier.seen.byMillis()
          && revision - earlier.revision <= MAX_PAUSE_REVISIONS;
    }

    /// {@return the time of the backups, or the API server's if that is better}
    WriteTime best() {
      boolean isNoBetter =
          seen.isExact() || recordedMillis == 0 || recordedMillis > seen.byMillis();
      return isNoBetter
          ? seen
          : new WriteTime(seen.afterMillis(), recordedMillis, WriteTime.Precision.SECOND);
    }
  }

  Stamp stamp() {
    return new Stamp(
        edit.step().revision(),
        edit.step().seen(),
        author.time().filter(_ -> !isPutBack).map(Instant::toEpochMilli).orElse(0L));
  }

  String manager() {
    return author.manager();
  }

  Act.Effect effect() {
    return edit.effect();
  }
}
