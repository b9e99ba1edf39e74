package io.fireweed.undo.putback;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The cluster here is a formula for the time of a wave, on a clock of the test.
@Tag("undo")
class WavesTest {
  private long now;
  private final Waves waves = new Waves(8, () -> now, rest -> now += Math.max(0, rest.toNanos()));

  @Test
  void everyKeyIsSentOnceAndInOrder() {
    for (int count : List.of(0, 1, 7, 8, 9, 5_000)) {
      List<Integer> keys = IntStream.range(0, count).boxed().toList();
      List<Integer> sent = new ArrayList<>();
      waves.run(keys, sent::addAll);
      assertThat(sent).isEqualTo(keys);
    }
  }

  @Test
  void wavesGrowUntilTheyTakeTwiceAsLongAsASmallRequest() {
    List<Integer> sizes = send(100_000, keys -> 2_000 + 20L * keys);
    // 116 keys take twice as long as 8, and a wave grows by an eighth.
    assertThat(sizes).allMatch(size -> size <= 131).hasSizeLessThan(100_000 / 90);
  }

  @Test
  void aDistantClusterGetsSeveralTransactionsAtOnce() {
    assertThat(send(100_000, keys -> 30_000 + 20L * keys)).contains(1024).hasSizeLessThan(160);
  }

  @Test
  void wavesShrinkWhenTheClusterGetsBusyAndGrowAgainAfterwards() {
    assertThat(send(50_000, keys -> 5_000 + 4L * keys)).contains(1024);
    assertThat(send(10_000, keys -> 5_000 + 500L * keys).stream().skip(20))
        .allMatch(size -> size <= 30);
    assertThat(send(50_000, keys -> 5_000 + 4L * keys)).contains(1024);
  }

  @Test
  void wavesShrinkAlsoWhenEachListIsShorterThanAWave() {
    assertThat(send(50_000, keys -> 5_000 + 4L * keys)).contains(1024);
    for (int i = 0; i < 5; i++) {
      List<Integer> _ = send(500, keys -> 5_000 + 500L * keys);
    }

    assertThat(send(500, keys -> 5_000 + 500L * keys)).allMatch(size -> size <= 30);
  }

  @Test
  void anElectionIsNotTakenForTheUsualTime() {
    assertThat(send(20_000, keys -> now == 0 ? 5_000_000 : 2_000 + 20L * keys))
        .allMatch(size -> size <= 131);
  }

  @Test
  void theClusterRestsAfterEachWaveForAsLongAsTheWaveTook() {
    List<Long> begins = new ArrayList<>();
    List<Long> times = new ArrayList<>();

    List<Integer> _ =
        send(
            20_000,
            keys -> {
              begins.add(now);
              times.add(2_000 + 20L * keys);
              return times.getLast();
            });

    assertThat(begins).hasSizeGreaterThan(100).startsWith(0L);
    for (int i = 1; i < begins.size(); i++) {
      assertThat(begins.get(i)).isEqualTo(begins.get(i - 1) + 2 * times.get(i - 1));
    }
    assertThat(now).as("no rest after the last").isEqualTo(begins.getLast() + times.getLast());
  }

  @ParameterizedTest
  @CsvSource({"0, 1000", "400, 600", "1000, 0", "5000, 0"})
  void whatTheCallerDoesBetweenTwoListsCountsAsRest(long ownTime, long rest) {
    List<Integer> _ = send(8, _ -> 1_000);
    now += ownTime;

    assertThat(restBeforeNextWave()).isEqualTo(rest);
  }

  @ParameterizedTest
  @CsvSource({"999, 999", "1000, 1000", "1001, 1000", "60000, 1000"})
  void aRestLastsOneSecondAtMost(long waveMillis, long restMillis) {
    List<Integer> _ = send(8, _ -> Duration.ofMillis(waveMillis).toNanos());

    assertThat(Duration.ofNanos(restBeforeNextWave())).hasMillis(restMillis);
  }

  @Test
  void aFewKeysNeedNoRest() {
    List<Integer> _ = send(7, _ -> 1_000);

    assertThat(restBeforeNextWave()).isZero();
  }

  private long restBeforeNextWave() {
    long before = now;
    List<Integer> _ = send(1, _ -> 0);
    return now - before;
  }

  /// {@return the size of each wave}
  private List<Integer> send(int keyCount, IntToLongFunction timeOfWave) {
    List<Integer> sizes = new ArrayList<>();
    waves.run(
        IntStream.range(0, keyCount).boxed().toList(),
        wave -> {
          sizes.add(wave.size());
          now += timeOfWave.applyAsLong(wave.size());
        });
    return sizes;
  }
}
