package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The decisions of a recovery, under a seeded model of machines, partitions and wrong settings.
///
/// It checks that:
///
/// - no plan's cluster accepts writes beside the old one, no command starts a forced member beside
///   a cluster, and no serving member is stopped;
/// - no machine removes another's member or reports it as stopped, unless `--peer-urls` says that
///   the name is its own;
/// - no hint advises joining a cluster that does not continue the backups;
/// - after a recovery no member starts empty, even if the guard has no store or is too slow;
/// - no client runs past the point, or starts before all members;
/// - exit code 0 means that every write of the backups and the disks is there, and that one cluster
///   answers under its id.
///
/// The model has no users, ticks, spools or compactions, and corrects a mistyped directory that
/// nothing would show. [PodNight] plays pods that decide by themselves. [Relocations] has no
/// restores by hand, and [MovedMembersTest] holds the cases that few of its seeds reach.
@Tag("recovery")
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
