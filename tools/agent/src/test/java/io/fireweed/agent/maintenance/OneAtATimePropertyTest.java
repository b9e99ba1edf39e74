package io.fireweed.agent.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("backup")
class OneAtATimePropertyTest {
  private static final int STEPS = 2000;

  @Test
  void neverTwoMembersAtOnceAndEachGetsItsTurnAfterTheMishaps() {
    SeededRandom.check(
        TestTier.rounds(15, 100),
        random -> {
          int size = random.nextBoolean() ? 3 : 5;
          try (DefragWorld world = new DefragWorld(random, size, DefragWorld.Flaw.NONE)) {
            for (int i = 0; i < STEPS; i++) {
              world.step();
            }
            world.calmDown();
            for (int i = 0; i < 50 * STEPS && world.defragmented.size() < size; i++) {
              world.step();
            }
            assertThat(world.violations).isEmpty();
            assertThat(world.defragmented).hasSize(size);
          }
        });
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void theModelNoticesAMissingSafeguard(DefragWorld.Flaw flaw) {
    try (DefragWorld world = new DefragWorld(new Random(1), 3, flaw)) {
      for (int i = 0; i < 100 * STEPS && world.violations.isEmpty(); i++) {
        world.step();
      }
      assertThat(world.violations).isNotEmpty().allMatch(text -> text.contains("at once"));
    }
  }
}
