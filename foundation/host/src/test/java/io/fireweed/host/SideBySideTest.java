package io.fireweed.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("formats")
class SideBySideTest {
  @Test
  void allRunAtOnceAndAnswerInTheirOrder() {
    Phaser all = new Phaser(3);
    assertThat(SideBySide.calls(List.of(1, 2, 3), item -> item + all.arriveAndAwaitAdvance()))
        .containsExactly(2, 3, 4);
  }

  @Test
  void aFailureEndsTheOthersBeforeItIsThrown() {
    Phaser both = new Phaser(2);
    AtomicBoolean wasInterrupted = new AtomicBoolean();
    SideBySide.Task<String, Boolean> task =
        item -> {
          both.arriveAndAwaitAdvance();
          if (item.equals("fails")) {
            throw new IOException("no disk");
          }
          wasInterrupted.set(!Waiting.hasPaused(Duration.ofMinutes(5)));
          return true;
        };
    assertThatThrownBy(() -> SideBySide.work(List.of("fails", "waits"), task))
        .hasMessage("no disk");
    assertThat(wasInterrupted).isTrue();
  }
}
