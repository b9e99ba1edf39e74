package io.fireweed.agent.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class CompactorTest {
  @Test
  void aSegmentWithoutATimeDoesNotMakeItsRevisionsOld() {
    assertThat(
            Compactor.revisionsIn(
                List.of(
                    new ObjectName(
                        "timed",
                        ObjectKind.SEGMENT,
                        1,
                        5,
                        2,
                        Optional.of(Instant.ofEpochMilli(60_000))),
                    new ObjectName(
                        "before a base", ObjectKind.SEGMENT, 5, 9, 3, Optional.empty()))))
        .containsExactly(Map.entry(Instant.ofEpochSecond(60), 5L));
  }

  /// Ten revisions were written in each of the first 100 minutes.
  @ParameterizedTest
  @CsvSource({
    "nothing is old enough, 60, 600, 0, 0, false",
    "by age, 100, 1000, 0, 400, false",
    "another agent has just compacted, 100, 1000, 340, 0, false",
    "a step after that, 100, 1000, 339, 400, false",
    "below a slow machine, 100, 200, 0, 199, true",
    "blocked by it, 100, 200, 199, 0, true",
    "an idle cluster keeps its last revision, 500, 1000, 0, 999, false",
    "and is not blocked, 500, 1000, 999, 0, false"
  })
  void itKeepsAnHourAndWhatIsNotSaved(
      String name, long minute, long slowest, long compacted, long expected, boolean isBlocked) {
    NavigableMap<Instant, Long> revisions = new TreeMap<>();
    LongStream.rangeClosed(1, 100)
        .forEach(i -> revisions.put(Instant.ofEpochSecond(60 * i), 10 * i));
    Compactor.Choice choice =
        new Compactor(Duration.ofHours(1), Duration.ofSeconds(30))
            .choose(
                revisions,
                List.of(
                    new Compactor.Saved("a", "first", 1000),
                    new Compactor.Saved("b", "second", slowest)),
                compacted,
                Instant.ofEpochSecond(60 * minute));
    assertThat(choice.revision().orElse(0L)).as(name).isEqualTo(expected);
    assertThat(choice.laggard().isPresent()).as(name).isEqualTo(isBlocked);
  }
}
