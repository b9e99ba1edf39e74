package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class StaggerTest {
  private static final Duration PERIOD = Duration.ofSeconds(30);

  @Test
  void clustersThatBeginTogetherAreSpreadAfterTwoRoundsAndNeverPauseLonger() {
    int[] roundsBySecond = new int[30];
    for (int i = 0; i < 100; i++) {
      String name = "tenant-%03d".formatted(i);
      long nanos = -7_000_000_000L;
      for (int round = 0; round < 2; round++) {
        Duration pause = Stagger.pause(name, PERIOD, nanos);
        assertThat(pause).isBetween(PERIOD.dividedBy(2), PERIOD);
        nanos += pause.toNanos();
      }
      assertThat(Stagger.pause(name, PERIOD, nanos + 5_000_000))
          .isCloseTo(PERIOD.minusMillis(5), Duration.ofNanos(2));
      roundsBySecond[(int) (Math.floorMod(nanos, PERIOD.toNanos()) / 1_000_000_000)]++;
    }
    assertThat(Arrays.stream(roundsBySecond).max().orElseThrow()).isLessThan(10);
  }
}
