package io.fireweed.it.hostile;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import java.util.Random;
import java.util.SplittableRandom;

/// Which of all cases a run draws, and how to draw them again.
final class Thoroughness {

  private static final long GATE_SEED = 20261120;

  /// Fresh in a soak, and else always the same. Printed by every test that draws, and given back
  /// with `-Dseed=N`.
  private static final long SEED =
      Long.getLong(
          "seed", TestTier.isSoak() ? new SplittableRandom().nextLong(1L << 40) : GATE_SEED);

  private Thoroughness() {}

  /// {@return the draw of this run}
  static Random random() {
    return new Random(SEED);
  }

  /// {@return how to repeat the draw, for failure messages}
  static String repeat(Class<?> test) {
    return "repeat: " + SeededRandom.repeatCommand(test, SEED);
  }

  /// Prints a figure for the track record.
  static void tell(Class<?> test, String figure) {
    System.out.println(test.getSimpleName() + ": " + figure + " (seed " + SEED + ")");
  }
}
