package io.fireweed.agent.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.copy.CopyState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyFactsTest {
  @ParameterizedTest
  @CsvSource({"10, BEHIND, file:/old", "100, COPY, the machine that copies"})
  void anOldPointIsBlamedOnTheSourceOnlyIfTheCopierKeepsUp(
      long secondsSinceCopy, AgentAlarm.Kind kind, String hint) {
    CopyState state = new CopyState("file:/old", Optional.of(Instant.EPOCH), false);
    Coverage late =
        RepositoryFacts.nothing("prod", "file:/copy")
            .with(List.of(new AgentAlarm(AgentAlarm.Kind.BEHIND, "late", "read the log")));

    List<AgentAlarm> alarms =
        new CopyFacts(Optional.of(state), Optional.empty())
            .over(late, Instant.ofEpochSecond(secondsSinceCopy))
            .alarms();

    assertThat(alarms).map(AgentAlarm::kind).containsExactly(kind);
    assertThat(alarms.getFirst().hint()).contains(hint);
  }
}
