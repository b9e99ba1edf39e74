package io.fireweed.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("formats")
class RetryTest {
  private static final Duration MOMENT = Duration.ofNanos(1);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration DAY = Duration.ofDays(1);

  @AfterEach
  void forgetInterruption() {
    var _ = Thread.interrupted();
  }

  @Test
  void pausesDoubleUpToTheLongest() {
    Retry retry = Retry.doubling(SECOND, Duration.ofSeconds(5));

    assertThat(Stream.generate(retry::nextPause).limit(5).map(Duration::toSeconds))
        .containsExactly(1L, 2L, 4L, 5L, 5L);
    assertThat(retry.isOver()).isFalse();
  }

  @Test
  void aScatteredPauseIsUpToTwiceAsLong() {
    List<Long> millis =
        Stream.generate(Retry.every(SECOND).scattered()::nextPause)
            .limit(200)
            .map(Duration::toMillis)
            .toList();

    assertThat(millis).allMatch(pause -> pause >= 1000 && pause < 2000);
    assertThat(Set.copyOf(millis)).hasSizeGreaterThan(1);
  }

  @Test
  void theLimitCountsFromTheMakingEvenIfTheClockWraps() {
    AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
    Retry retry = new Retry(DAY, DAY, now::get).within(SECOND);
    Retry patient = new Retry(DAY, DAY, now::get).within(ChronoUnit.FOREVER.getDuration());

    now.addAndGet(SECOND.toNanos() - 1);
    assertThat(retry.isOver()).isFalse();
    now.incrementAndGet();
    assertThat(retry.isOver()).isTrue();
    assertThat(retry.again()).isFalse();
    assertThat(patient.isOver()).isFalse();
  }

  @Test
  void theFirstTryCountsAmongTheMost() {
    Retry retry = Retry.every(MOMENT).atMost(3);

    assertThat(Stream.generate(retry::again).limit(4)).containsExactly(true, true, false, false);
  }

  @Test
  void aConditionIsAskedUntilItHoldsAndOnceEvenWithoutTime() throws InterruptedException {
    AtomicLong asked = new AtomicLong();

    assertThat(Retry.every(MOMENT).until(() -> asked.incrementAndGet() == 3)).isTrue();
    assertThat(Retry.every(DAY).within(Duration.ZERO).until(() -> asked.incrementAndGet() == 0))
        .isFalse();
    assertThat(Retry.every(DAY).within(Duration.ZERO).until(() -> true)).isTrue();
    assertThat(asked).hasValue(4);
  }

  @Test
  void anInterruptionEndsTheTries() {
    Thread.currentThread().interrupt();

    assertThat(Retry.every(DAY).again()).isFalse();
    assertThatThrownBy(() -> Retry.every(DAY).until(() -> false))
        .isInstanceOf(InterruptedException.class);
  }

  @Test
  void aLoopWithoutPausesIsRefused() {
    assertThatThrownBy(() -> Retry.every(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Retry.doubling(DAY, SECOND))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
