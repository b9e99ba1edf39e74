package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The field `saw-restores` of a plan in format 1, which every later release must read.
@Tag("restore")
class SeenRestoresGoldenTest {
  private static final Instant RESTORED = Instant.ofEpochMilli(1_798_552_954_076L);
  private static final Label OLDEST =
      Plan.blank()
          .with("plan", "8a0c1c1ceed499f9")
          .with("cluster", "prod")
          .with("number", 1)
          .with("opened", Instant.EPOCH)
          .with("history", "a8168419e5c364a1");

  @ParameterizedTest
  @CsvSource({"none, false", "1798552954075, false", "1798552960000 1798552954076, true"})
  void itIsReadAndLeftOutOfWhatMachinesCompare(String text, boolean hasSeen) {
    PlanDefinition read = PlanDefinition.of(OLDEST.with("saw-restores", text));

    assertThat(read.sawRestores().orElseThrow().has(RESTORED)).isEqualTo(hasSeen);
    assertThat(read.label().text("saw-restores")).isEqualTo(text);
    assertThat(read.terms().encode(Keys.NONE)).isEqualTo(OLDEST.encode(Keys.NONE));
  }

  @Test
  void aPlanWithoutItDoesNotTell() {
    assertThat(PlanDefinition.of(OLDEST).sawRestores()).isEmpty();
  }
}
