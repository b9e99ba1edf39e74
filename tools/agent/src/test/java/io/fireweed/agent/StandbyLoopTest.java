package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class StandbyLoopTest {
  @Test
  void aStandbyThatNeitherFailsNorArrivesIsToldOf() {
    Duration patience = Duration.ofSeconds(90);

    assertThat(StandbyLoop.findStall(Duration.ofMinutes(14), patience)).isEmpty();
    assertThat(StandbyLoop.findStall(Duration.ofMinutes(15), patience).orElseThrow())
        .hasMessageContaining("15 minutes");
  }
}
