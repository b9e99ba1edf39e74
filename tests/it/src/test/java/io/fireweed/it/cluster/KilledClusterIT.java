package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_4;
import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.GO_FROM_3_5;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.history.History;
import io.fireweed.it.history.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Members killed, stopped and frozen while clients write through all of them: no acknowledged
/// write is lost, no read is stale, and all members end with the same.
@Tag("cluster")
@Tag("gate")
class KilledClusterIT {
  private static final int ROUNDS = TestTier.rounds(3, 12);
  private static final int WRITES = 100;
  private static final int PAUSE_MILLIS_MAX = 2000;

  @TempDir Path temporary;

  static List<List<Kind>> splits() {
    return TestTier.cases(
        List.of(List.of(OURS, OURS, OURS), List.of(OURS, GO_FROM_3_5, GO_FROM_3_5)),
        List.of(
            List.of(OURS, OURS, GO_FROM_3_5),
            List.of(OURS, GO_3_4, GO_3_5),
            List.of(GO_3_5, GO_3_5, GO_3_5),
            List.of(OURS, OURS, OURS, OURS, OURS)));
  }

  @ParameterizedTest
  @MethodSource("splits")
  @GateCases(2)
  void clusterKeepsWhatItAcknowledged(List<Kind> kinds) {
    SeededRandom.check(1, random -> live(kinds, random));
  }

  private void live(List<Kind> kinds, Random random) throws Exception {
    History history = new History();
    Path folder = Files.createTempDirectory(temporary, "cluster");
    // Snapshots and cuts of the log shall fall into the rounds, too.
    // And whoever leads compares what the others hold.
    String check = kinds.getLast().graduated("--corrupt-check-time=2s");
    try (Cluster cluster = Cluster.found(folder, kinds, "--snapshot-count=500", check)) {
      for (int round = 0; round < ROUNDS; round++) {
        Fault fault = Fault.of(round, random);
        try (Load load = Load.start(cluster, history, "r" + round, random.nextLong())) {
          load.awaitWrites(WRITES);
          List<Member> struck = fault.strike(cluster, random);
          if (fault.leavesQuorum()) {
            load.awaitWrites(WRITES);
          } else {
            Thread.sleep(random.nextInt(PAUSE_MILLIS_MAX));
          }
          fault.mend(struck);
          cluster.awaitReady();
          load.awaitWrites(WRITES);
        }
        cluster.agree();
        Member witness = cluster.members().get(random.nextInt(kinds.size()));
        try {
          Verdict.pass(witness.server(), history);
        } catch (AssertionError e) {
          throw new AssertionError(
              "round %d, %s, asked %s: %s".formatted(round, fault, witness.name(), e.getMessage()),
              e);
        }
      }
      assertThat(history.acknowledgedWrites()).isGreaterThan(3L * WRITES * ROUNDS);
    }
  }
}
