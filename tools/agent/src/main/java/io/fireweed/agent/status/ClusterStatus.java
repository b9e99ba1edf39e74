package io.fireweed.agent.status;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A [Coverage], with who has told it and when.
public record ClusterStatus(Coverage coverage, Source source, Instant time) {
  /// Among clusters with alarms, the one that would lose the most comes first. The others are in
  /// the order of their names, since their ages differ only by chance.
  private static final Comparator<ClusterStatus> WORST_FIRST =
      Comparator.comparing(ClusterStatus::state)
          .thenComparing(ClusterStatus::behindSince)
          .thenComparing(status -> status.coverage().cluster());

  /// Who has told it.
  public enum Source {
    AGENT,
    REPOSITORY
  }

  /// How a cluster stands, the worst first.
  public enum State {
    ALARM,
    STARTING,
    /// Covered, with a warning about etcd itself.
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

  /// {@return for each cluster the status of its worst repository, the worst cluster first}
  public static List<ClusterStatus> summarize(List<ClusterStatus> all) {
    Set<String> seen = new HashSet<>();
    return all.stream()
        .sorted(WORST_FIRST)
        .filter(status -> seen.add(status.coverage().cluster()))
        .toList();
  }
}
