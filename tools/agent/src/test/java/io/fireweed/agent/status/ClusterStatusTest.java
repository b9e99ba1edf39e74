package io.fireweed.agent.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class ClusterStatusTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
  private static final List<AgentAlarm> ALARM =
      List.of(new AgentAlarm(AgentAlarm.Kind.BEHIND, "", ""));

  @Test
  void aSummaryHasEachClusterOnceAndTheWorstFirst() {
    List<ClusterStatus> summary =
        ClusterStatus.summarize(
            List.of(
                status(stored("b", "first", 9)),
                status(stored("a", "first", 1)),
                status(RepositoryFacts.nothing("new", "first")),
                status(stored("late", "first", 0)),
                status(stored("late", "second", 60).with(ALARM)),
                status(stored("later", "first", 600).with(ALARM)),
                status(RepositoryFacts.nothing("never", "first").with(ALARM))));

    assertThat(summary)
        .map(
            one -> one.coverage().cluster() + " " + one.coverage().repository() + " " + one.state())
        .containsExactly(
            "never first ALARM",
            "later first ALARM",
            "late second ALARM",
            "new first STARTING",
            "a first COVERED",
            "b first COVERED");
  }

  private static ClusterStatus status(Coverage coverage) {
    return new ClusterStatus(coverage, ClusterStatus.Source.AGENT, NOW);
  }

  private static Coverage stored(String cluster, String repository, int ageSeconds) {
    return RepositoryFacts.nothing(cluster, repository)
        .asCopy(
            Optional.empty(),
            Optional.of(new Coverage.Mark(1, NOW.minusSeconds(ageSeconds))),
            List.of(),
            List.of());
  }
}
