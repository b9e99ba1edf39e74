package io.fireweed.agent.maintenance;

import io.fireweed.archive.object.ObjectName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Chooses the revision to compact: old enough, and below what every machine has saved.
///
/// The names of this machine's bases and segments say by when a revision existed, so the age goes
/// by one clock and outlasts a restart. A backup run reads its last saved revision again, so that
/// revision is never compacted.
///
/// @param age from which revisions are compacted
/// @param every the time between backup runs
record Compactor(Duration age, Duration every) {
  private static final Duration LONGEST_STEP = Duration.ofHours(1);

  /// The end of the last segment of a machine that still backs up.
  record Saved(String machine, String repository, long revision) {}

  /// @param revision nothing if there is nothing to compact now
  /// @param laggard the machine for whose sake overdue revisions stay
  record Choice(Optional<Long> revision, Optional<Saved> laggard) {}

  /// {@return how far beyond `age` revisions may get} Thus the agents do not all compact in turn.
  Duration step() {
    return Collections.max(
        List.of(every, Collections.min(List.of(age.dividedBy(10), LONGEST_STEP))));
  }

  /// @param revisions for some times, a revision that existed by then
  /// @param saved at least this machine's
  Choice choose(
      NavigableMap<Instant, Long> revisions, List<Saved> saved, long compacted, Instant now) {
    long overdue = revisionAt(revisions, now.minus(age).minus(step()));
    if (overdue <= compacted) {
      return new Choice(Optional.empty(), Optional.empty());
    }
    Saved slowest = Collections.min(saved, Comparator.comparingLong(Saved::revision));
    long target = Math.min(revisionAt(revisions, now.minus(age)), slowest.revision() - 1);
    return new Choice(
        Optional.of(target).filter(revision -> revision > compacted),
        Optional.of(slowest).filter(machine -> machine.revision() < overdue));
  }

  private static long revisionAt(NavigableMap<Instant, Long> revisions, Instant time) {
    return Optional.ofNullable(revisions.floorEntry(time)).map(Map.Entry::getValue).orElse(0L);
  }

  static NavigableMap<Instant, Long> revisionsIn(List<ObjectName> data) {
    NavigableMap<Instant, Long> revisions = new TreeMap<>();
    data.stream()
        .forEach(
            name -> name.time().ifPresent(time -> revisions.merge(time, name.to(), Math::min)));
    return revisions;
  }
}
