package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The decisions of a recovery, under a seeded model of machines, partitions and wrong settings.
class PlansModelTest {
  private static final int ROUNDS = Integer.getInteger("rounds", TestTier.rounds(80, 10_000));

  @Test
  void neverTwoWritableClustersAndNoDiskPassedOver() {
    List<Boolean> ends = new ArrayList<>();
    SeededRandom.check(ROUNDS, random -> ends.add(new Night(random).play()));
    long recovered = ends.stream().filter(Boolean::booleanValue).count();
    IO.println(
        "PlansModelTest: "
            + recovered
            + " of "
            + ends.size()
            + " nights end with a recovered cluster");
    assertThat(recovered)
        .as("nights that end with a recovered cluster")
        .isGreaterThanOrEqualTo(ends.size() / 6);
  }

  @Test
  void norWhenTheClusterMovesBetweenSites() {
    List<Long> made = new ArrayList<>();
    SeededRandom.check(ROUNDS / 10, random -> made.add(new Relocations(random).play()));
    assertThat(made.stream().mapToLong(Long::longValue).sum())
        .as("recovered clusters")
        .isGreaterThanOrEqualTo(made.size() / 2);
  }

  @Test
  void norWhenPodsDecideByThemselves() {
    List<Boolean> ends = new ArrayList<>();
    SeededRandom.check(ROUNDS / 10, random -> ends.add(new PodNight(random).play()));
    assertThat(ends.stream().filter(Boolean::booleanValue).count())
        .as("nights that end with a recovered cluster")
        .isGreaterThanOrEqualTo(ends.size() / 6);
  }

  @Test
  void aBlankPodDoesNotRecoverBesideItsFormerSelf() throws Exception {
    assertThat(new PodNight(new Random(187625492348076L)).play()).isTrue();
  }

  /// It has started empty, is too busy to answer, and its data directory is mistyped.
  @Test
  void aMemberThatWasRemovedSinceTheBackupIsNotStoppedUnchecked() throws Exception {
    assertThat(new Night(new Random(160745066770296L)).play()).as("recovered").isFalse();
  }
}
