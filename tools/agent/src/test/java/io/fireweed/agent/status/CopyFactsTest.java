package io.fireweed.agent.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.monitor.AlarmWatch;
import io.fireweed.agent.monitor.Event;
import io.fireweed.archive.copy.CopyState;
import io.fireweed.archive.copy.SourceAlarm;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class CopyFactsTest {
  private static final Instant NOW = Instant.ofEpochSecond(1000);
  private static final CopyState LEVEL =
      new CopyState("file:/a", Optional.of(NOW), false, Map.of());

  @ParameterizedTest
  @CsvSource({"10, BEHIND, file:/old", "100, COPY, the machine that copies"})
  void anOldPointIsBlamedOnTheSourceOnlyIfTheCopierKeepsUp(
      long secondsSinceCopy, AgentAlarm.Kind kind, String hint) {
    CopyState state = new CopyState("file:/old", Optional.of(Instant.EPOCH), false, Map.of());
    Coverage late =
        RepositoryFacts.nothing("prod", "file:/copy")
            .with(List.of(new AgentAlarm(AgentAlarm.Kind.BEHIND, "late", "read the log")));

    List<AgentAlarm> alarms =
        new CopyFacts.Found(state, Optional.empty(), Map.of())
            .over(late, Instant.ofEpochSecond(secondsSinceCopy))
            .alarms();

    assertThat(alarms).map(AgentAlarm::kind).containsExactly(kind);
    assertThat(alarms.getFirst().hint().text()).contains(hint);
  }

  @ParameterizedTest
  @CsvSource({"prod, 1, false", "prod, -1, true", "test, 1, true"})
  void aRevisionFromBeforeARestoreIsNotCovered(
      String restored, long secondsAfterPoint, boolean isCovered) {
    CopyState state =
        new CopyState(
            "file:/a",
            Optional.of(NOW),
            false,
            Map.of(restored, NOW.plusSeconds(secondsAfterPoint)));

    Coverage told = new CopyFacts.Found(state, Optional.empty(), Map.of()).over(listed(), NOW);

    assertThat(told.isCovered()).isEqualTo(isCovered);
    assertThat(told.awaitsRestoredCluster()).isEqualTo(!isCovered);
    assertThat(told.alarms()).isEmpty();
  }

  @Test
  void aLargeExpiryIsAnnouncedAsAWarningOfItsCluster() {
    Finding expiry = new Finding(Code.LARGE_EXPIRY, "4 of 5", "bring them back");
    Coverage told =
        new CopyFacts.Found(LEVEL, Optional.empty(), Map.of("prod", expiry, "test", expiry))
            .over(listed(), NOW);

    assertThat(told.isCovered()).isTrue();
    assertThat(new AlarmWatch().warningChanges(List.of(told), NOW))
        .map(one -> one.printed().text())
        .containsExactly("warning copy_expiry: [large-expiry] 4 of 5\nhint: bring them back");
  }

  @Test
  void aFurtherLossIsAnnouncedButNotInEachRound() {
    AlarmWatch watch = new AlarmWatch();
    BiFunction<String, Integer, List<Event>> round =
        (text, minutes) ->
            watch.changes(
                new CopyFacts.Found(
                        LEVEL, Optional.of(new SourceAlarm(NOW, text, List.of())), Map.of())
                    .over(listed(), NOW),
                NOW.plusSeconds(60L * minutes));

    assertThat(round.apply("one", 0)).hasSize(1);
    assertThat(round.apply("one", 60)).isEmpty();
    assertThat(round.apply("two", 61)).map(Event::change).containsExactly(Event.Change.ALARM);
    assertThat(round.apply("three", 75)).isEmpty();
    assertThat(round.apply("three", 76)).hasSize(1);
  }

  private static Coverage listed() {
    Optional<Coverage.Mark> newest = Optional.of(new Coverage.Mark(278, NOW));
    return new Coverage(
        "prod",
        "file:/copy",
        newest,
        newest,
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
}
