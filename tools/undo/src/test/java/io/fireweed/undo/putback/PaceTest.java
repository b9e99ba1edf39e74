package io.fireweed.undo.putback;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class PaceTest {
  @Test
  void thePauseAfterAStageGrowsWithItsFirstTenThousandObjects() {
    Pace pace = new Pace(0, Duration.ofSeconds(2));
    assertThat(pace.afterStage(1_000)).hasSeconds(4);
    assertThat(pace.afterStage(9_999)).hasMillis(21_998);
    assertThat(pace.afterStage(10_000)).hasSeconds(22);
    assertThat(pace.afterStage(100_000)).hasSeconds(22);
  }
}
