package io.fireweed.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("formats")
class WaitingTest {
  private static final Duration DAY = Duration.ofDays(1);

  @AfterEach
  void forgetInterruption() {
    var _ = Thread.interrupted();
  }

  @Test
  void noPauseForgetsAnInterruption() {
    Thread.currentThread().interrupt();

    assertThat(Waiting.hasPaused(DAY)).isFalse();
    assertThatThrownBy(() -> Waiting.pause(DAY)).isInstanceOf(InterruptedIOException.class);
    assertThatThrownBy(() -> Waiting.on(new CompletableFuture<>()))
        .isInstanceOf(InterruptedIOException.class);
    assertThatThrownBy(Waiting::forever).isInstanceOf(InterruptedException.class);
  }

  @Test
  void timeThatIsOverPassesAtOnceButHearsAnInterruption() {
    assertThat(Waiting.hasPaused(DAY.negated())).isTrue();

    Thread.currentThread().interrupt();
    assertThat(Waiting.hasPaused(DAY.negated())).isFalse();
  }

  @Test
  void aThreadIsAwaitedToItsEndInSpiteOfAnInterruption() {
    Thread waiting = Thread.currentThread();
    Thread slow =
        Thread.ofPlatform()
            .start(() -> {
              waiting.interrupt();
              while (waiting.isInterrupted()) {
                Thread.yield();
              }
            });

    assertThat(Waiting.wasInterruptedUntilEndOf(slow)).isTrue();
    assertThat(slow.isAlive()).isFalse();
    assertThat(Waiting.wasInterruptedUntilEndOf(slow)).isFalse();
  }

  @Test
  void anotherThreadsAnswerOrTroubleBecomesOurs() throws IOException {
    IOException trouble = new IOException("no space left on device");

    assertThat(Waiting.on(CompletableFuture.completedFuture(7))).isEqualTo(7);
    assertThatThrownBy(() -> Waiting.on(CompletableFuture.failedFuture(trouble))).isSameAs(trouble);
  }
}
