package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Edit;
import io.fireweed.fixtures.MutantSearch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The model can see: it fails without each safeguard, and not with all of them.
@Tag("backup")
class RepositoryMutantsTest {
  private static final String BROKEN_PROMISE = "a broken promise";
  private static final MutantSearch SEARCH = new MutantSearch(Play.class, "archive", 500);

  /// Plays a seed. It gives the failure, or an empty text.
  public static final class Play implements LongFunction<String> {
    @Override
    public String apply(long seed) {
      try {
        RepositoryModelPropertyTest.play(
            new Random(seed), Path.of(System.getProperty("java.io.tmpdir")));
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

  @ParameterizedTest
  @EnumSource
  @Tag("release")
  void eachMutantIsCaught(RepositoryMutant mutant) throws Exception {
    assertThat(SEARCH.findFailure(mutant.edits())).get().asString().startsWith(BROKEN_PROMISE);
  }

  @Test
  @Tag("soak")
  void theRealCodeLoadedTheSameWayPassesTheSameSeeds() throws Exception {
    assertThat(SEARCH.findFailure(List.of())).isEmpty();
  }

  @Test
  void eachMutantStillFitsItsSource() throws IOException {
    for (RepositoryMutant mutant : RepositoryMutant.values()) {
      for (Edit edit : mutant.edits()) {
        assertThat(edit.fits("archive")).as("%s", mutant).isTrue();
      }
    }
  }
}
