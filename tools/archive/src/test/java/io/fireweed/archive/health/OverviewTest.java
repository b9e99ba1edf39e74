package io.fireweed.archive.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class OverviewTest {
  @Test
  void anAgeJustOverItsLimitIsRoundedUp() {
    Duration limit = Duration.ofSeconds(20);
    assertThat(Overview.findTooOld(limit.plusNanos(1), limit).orElseThrow().text())
        .contains("21 s");
  }
}
