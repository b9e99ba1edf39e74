package io.fireweed.testkit.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.TestTier;
import io.fireweed.testkit.members.SalvageTrial.Verdict;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("server")
@Tag("gate")
class SalvageTrialTest {
  private static final long GATE_SEED = 20261222;
  private static final int RUNS = TestTier.rounds(40, 100);

  /// A seed of `-Dseed=N` runs alone.
  @Test
  void salvageNeverProvesTooMuchAfterFixedSeeds() {
    Long given = Long.getLong("seed");
    long first = given == null ? GATE_SEED : given;
    int runs = given == null ? RUNS : 1;
    Map<String, Integer> kinds = new TreeMap<>();
    for (long seed = first; seed < first + runs; seed++) {
      Verdict verdict = SalvageTrial.run(seed, SalvageTrial.DEFAULT_MICROS);
      assertThat(verdict.isFailure())
          .as(
              "%s%n%s%nrepeat: ./dev sim --salvage --seed %d",
              verdict.kind(), String.join("\n", verdict.story()), seed)
          .isFalse();
      kinds.merge(verdict.kind(), 1, Integer::sum);
    }
    if (given == null) {
      assertThat(kinds).containsKeys("proven, as promised", "proven", "unproven", "refused");
    }
  }

  /// A damaged db, or one of an earlier life, lies beside a log too short to contradict it.
  @ParameterizedTest
  @ValueSource(longs = {91827364357L, 91827364601L, 55019283238L})
  void aDbIsHeldAgainstTheLogsOfOtherMembers(long seed) {
    Verdict verdict = SalvageTrial.run(seed, SalvageTrial.DEFAULT_MICROS);
    assertThat(verdict.isFailure()).as(String.join("\n", verdict.story())).isFalse();
  }

  @Test
  void theSameSeedGivesTheSameStory() {
    for (long seed = GATE_SEED; seed < GATE_SEED + TestTier.rounds(2, 5); seed++) {
      Verdict first = SalvageTrial.run(seed, SalvageTrial.DEFAULT_MICROS);
      assertThat(SalvageTrial.run(seed, SalvageTrial.DEFAULT_MICROS)).isEqualTo(first);
    }
  }
}
