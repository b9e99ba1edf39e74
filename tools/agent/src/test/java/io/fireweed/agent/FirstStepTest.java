package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.CaptureFacts;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class FirstStepTest {
  private static final Duration EVERY = Duration.ofSeconds(30);

  private Duration age = Duration.ZERO;
  private final FirstStep step = new FirstStep(() -> age.toNanos());

  private boolean isBehindAfter(int seconds) {
    age = age.plusSeconds(seconds);
    Optional<Duration> limit =
        Optional.of(Duration.ofSeconds(20)).filter(_ -> !step.isMakingProgress(EVERY));
    Coverage coverage =
        new CaptureFacts(Optional.empty(), age, limit, List.of())
            .over(RepositoryFacts.nothing("prod", "file:repo"), Instant.EPOCH.plus(age));
    assertThat(coverage.isCovered()).isFalse();
    return coverage.alarms().stream().anyMatch(alarm -> alarm.kind() == AgentAlarm.Kind.BEHIND);
  }

  @Test
  void aStepThatMovesIsNotBehindForAQuarterOfAnHour() {
    for (int minute = 1; minute < 15; minute++) {
      assertThat(isBehindAfter(60)).isFalse();
      step.noteProgress();
    }
    assertThat(isBehindAfter(60)).isTrue();
  }

  @Test
  void anOldBackupDoesNotCoverAClusterWhoseAgentHasJustStarted() {
    CaptureFacts starting =
        new CaptureFacts(Optional.empty(), Duration.ofSeconds(2), Optional.empty(), List.of());
    Coverage listed = listing(new Coverage.Mark(10, Instant.EPOCH));

    Coverage later = starting.over(listed, Instant.EPOCH.plusSeconds(82));

    assertThat(later.isCovered()).isFalse();
    assertThat(later.alarms()).isEmpty();
    assertThat(later.capture().orElseThrow().lag()).hasSeconds(82);
    assertThat(starting.over(listed, Instant.EPOCH.plusSeconds(3)).isCovered()).isTrue();
  }

  private static Coverage listing(Coverage.Mark stored) {
    return new Coverage(
        "prod",
        "file:repo",
        Optional.of(stored),
        Optional.of(stored),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        0,
        0,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of());
  }

  @Test
  void aStepThatHangsIsBehind() {
    assertThat(isBehindAfter(69)).isFalse();
    assertThat(isBehindAfter(1)).isTrue();
  }

  @Test
  void laterStepsAreNoExcuse() {
    step.ended();
    assertThat(isBehindAfter(14)).isFalse();
    step.noteProgress();
    step.ended();
    assertThat(isBehindAfter(7)).isTrue();
  }
}
