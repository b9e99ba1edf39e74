package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Edit;
import io.fireweed.fixtures.MutantLoader;
import io.fireweed.fixtures.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The model can see: it fails without each safeguard, and not with all of them.
@Slow
class RepositoryMutantsTest {
  private static final long FIRST_SEED = 20261120;
  private static final int MOST_SEEDS = 500;

  /// Plays a seed. It gives the failure, or an empty text.
  public static final class Play implements LongFunction<String> {
    @Override
    public String apply(long seed) {
      try {
        RepositoryModelPropertyTest.play(
            new Random(seed), Path.of(System.getProperty("java.io.tmpdir")));
        return "";
      } catch (Exception | AssertionError failure) {
        return "seed " + seed + ": " + failure;
      }
    }
  }

  private static Optional<String> findFailure(List<Edit> edits) throws Exception {
    return LongStream.range(FIRST_SEED, FIRST_SEED + MOST_SEEDS)
        .mapToObj(MutantLoader.load(Play.class, "archive", edits))
        .filter(told -> !told.isEmpty())
        .findFirst();
  }

  @ParameterizedTest
  @EnumSource
  void eachMutantIsCaught(RepositoryMutant mutant) throws Exception {
    assertThat(findFailure(mutant.edits())).isPresent();
  }

  @Test
  void theRealCodeLoadedTheSameWayPassesTheSameSeeds() throws Exception {
    assertThat(findFailure(List.of())).isEmpty();
  }
}
