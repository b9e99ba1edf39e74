package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Edit;
import io.fireweed.fixtures.MutantSearch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The model can see: it fails without each safeguard, and not with all of them.
@Tag("recovery")
class PlansMutantsTest {
  private static final String BROKEN_PROMISE = "a broken promise";
  private static final int MOST_SEEDS = 1_000;

  /// Plays a seed. It gives the failure, or an empty text.
  public static class Play implements LongFunction<String> {
    void play(Random random) throws IOException {
      new Night(random).play();
    }

    @Override
    public String apply(long seed) {
      try {
        play(new Random(seed));
        return "";
      } catch (Exception | AssertionError failure) {
        return (failure.getCause() instanceof AssertionError ? BROKEN_PROMISE : "a crash")
            + " at seed "
            + seed
            + ": "
            + failure;
      }
    }
  }

  /// The same with pods.
  public static final class PlayPods extends Play {
    @Override
    void play(Random random) throws IOException {
      new PodNight(random).play();
    }
  }

  private static Optional<String> findFailure(Class<? extends Play> play, List<Edit> edits)
      throws Exception {
    return new MutantSearch(play, "recovery", MOST_SEEDS).findFailure(edits);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("release")
  void eachMutantIsCaught(PlansMutant mutant) throws Exception {
    assertThat(findFailure(Play.class, mutant.edits())).get().asString().startsWith(BROKEN_PROMISE);
  }

  @Test
  @Tag("soak")
  void theRealCodeLoadedTheSameWayPassesTheSameSeeds() throws Exception {
    assertThat(findFailure(Play.class, List.of())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "settings.PlanRole, Optional<WalMetadata> onVolume) {, clusters that take writes",
    "pod.PlanConsent, hasBegun(Catalog catalog) throws IOException {, recovers unasked"
  })
  @Tag("release")
  void aPodThatFollowsWithoutConsentIsCaught(String type, String check, String promise)
      throws Exception {
    assertThat(findFailure(PlayPods.class, List.of(Edit.returning(type, check, "true"))))
        .get()
        .asString()
        .startsWith(BROKEN_PROMISE)
        .contains(promise);
  }

  @Test
  void eachMutantStillFitsItsSource() throws IOException {
    for (PlansMutant mutant : PlansMutant.values()) {
      for (Edit edit : mutant.edits()) {
        assertThat(edit.fits("recovery")).as("%s", mutant).isTrue();
      }
    }
  }
}
