package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.restore.salvage.LogPosition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("restore")
class CandidateTest {
  @ParameterizedTest
  @CsvSource({"0, 1000", "900, 1000", "1500, 1500"})
  void ticksAfterTheLastRunCountAsSaved(long tickMillis, long savedMillis) {
    ObjectName base =
        new ObjectName("base", ObjectKind.BASE, 1, 3, 1, Optional.of(Instant.ofEpochMilli(500)));
    ObjectName ticks =
        new ObjectName(
            "ticks",
            ObjectKind.SEGMENT,
            3,
            5,
            2,
            Optional.of(tickMillis).filter(millis -> millis != 0).map(Instant::ofEpochMilli));
    Candidate candidate =
        new Candidate(5, base, base, Optional.of(ticks), LogPosition.START, List.of());

    assertThat(candidate.savedUntil(Instant.ofEpochMilli(1000)).toEpochMilli())
        .isEqualTo(savedMillis);
  }
}
