package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class TickPaceTest {
  private static final Duration CONFIGURED = Duration.ofMillis(500);
  private static final long MEBIBYTE = 1 << 20;

  private final TickPace pace = new TickPace(0);
  private Duration interval = CONFIGURED;
  private long nowNanos;

  @Test
  void anOrdinaryLoadKeepsTheConfiguredIntervalAndSoItsCost() {
    assertThat(roundAt(0)).isEqualTo(CONFIGURED);
    assertThat(roundAt(1000)).isEqualTo(CONFIGURED);
    assertThat(roundAt(4 * MEBIBYTE)).isEqualTo(CONFIGURED);
  }

  @Test
  void aHeavyLoadGetsASteadyShorterIntervalUntilItEnds() {
    assertThat(roundAt(8 * MEBIBYTE)).isEqualTo(Duration.ofMillis(250));
    assertThat(roundAt(8 * MEBIBYTE)).isEqualTo(Duration.ofMillis(250));
    assertThat(roundAt(MEBIBYTE)).isEqualTo(CONFIGURED);
  }

  @Test
  void noLoadMakesTheIntervalShorterThanAnOperatorCould() {
    assertThat(roundAt(1000 * MEBIBYTE)).isEqualTo(Duration.ofMillis(100));
  }

  private Duration roundAt(long bytesASecond) {
    nowNanos += interval.toNanos();
    interval = pace.intervalAfter(nowNanos, bytesASecond * interval.toMillis() / 1000, CONFIGURED);
    return interval;
  }
}
