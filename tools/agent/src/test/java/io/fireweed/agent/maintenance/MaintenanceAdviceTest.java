package io.fireweed.agent.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.Head;
import io.fireweed.settings.MaintenanceSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class MaintenanceAdviceTest {
  @Test
  void theSuggestionToDefragmentWarnsOfLostLocks() {
    Instant now = Instant.parse("2027-01-01T00:00:00Z");
    Head head =
        DbUsage.into(
            Head.begin("0123456789abcdef", 1).reaching(now, now, Duration.ZERO),
            List.of(new DbUsage(1, 75, 5, 100, now)));

    assertThat(new MaintenanceAdvice(List.of(head), MaintenanceSettings.OFF).suggestions())
        .singleElement()
        .asString()
        .contains("lose locks", "defragment: on");
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 0", "10, 0, 1", "10, 7, 0", "60, 7, 1", "60, 0, 1"})
  void compactionIsSuggestedIfThereWasNoneOrTheDbIsHalfFull(
      long usedPercent, long compactRevision, int count) {
    Instant now = Instant.parse("2027-01-01T00:00:00Z");
    Head head =
        DbUsage.into(
            Head.begin("0123456789abcdef", 1)
                .reaching(now, now, Duration.ZERO)
                .withFill(new Head.Fill(usedPercent, compactRevision)),
            List.of(new DbUsage(1, usedPercent, usedPercent, 100, now)));

    assertThat(new MaintenanceAdvice(List.of(head), MaintenanceSettings.OFF).suggestions())
        .hasSize(count)
        .allMatch(line -> line.contains("compact-after"));
  }
}
