package io.fireweed.agent.status;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A [Coverage], with its source and the time at which it was read.
public record ClusterStatus(Coverage coverage, Source source, Instant time) {
  /// Among clusters with alarms, the cluster with the oldest backup comes first, because it would
  /// lose the most. Other clusters are sorted by name, since the ages of their backups differ only
  /// by chance.
  private static final Comparator<ClusterStatus> WORST_FIRST =
      Comparator.comparing(ClusterStatus::state)
          .thenComparing(ClusterStatus::behindSince)
          .thenComparing(status -> status.coverage().cluster());

  /// Whether the running agent reported the status, or it was read from the repository.
  public enum Source {
    AGENT,
    REPOSITORY
  }

  /// The state of a cluster's backups, from worst to best.
  public enum State {
    ALARM,
    STARTING,
    /// The backups are up to date, but there is a warning about etcd itself.
    WARNING,
    COVERED
  }

  public State state() {
    if (!coverage.alarms().isEmpty()) {
      return State.ALARM;
    }
    if (!coverage.isCovered()) {
      return State.STARTING;
    }
    return coverage.warnings().isEmpty() ? State.COVERED : State.WARNING;
  }

  private Instant behindSince() {
    return state() == State.ALARM
        ? coverage.stored().map(Coverage.Mark::time).orElse(Instant.MIN)
        : Instant.MAX;
  }

  /// {@return for each cluster its status in its worst repository, with the worst cluster first}
  public static List<ClusterStatus> summarize(List<ClusterStatus> all) {
    Set<String> seen = new HashSet<>();
    return all.stream()
        .sorted(WORST_FIRST)
        .filter(status -> seen.add(status.coverage().cluster()))
        .toList();
  }
}
