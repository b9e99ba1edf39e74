package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.GO_FROM_3_5;
import static io.fireweed.it.cluster.Kind.OURS;

import io.fireweed.fixtures.TestTier;
import io.fireweed.it.history.History;
import io.fireweed.it.history.Verdict;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A cluster of Go's etcd is replaced member by member, and back, while clients write.
@Tag("cluster")
@Tag("release")
class RollingReplacementIT {
  private static final int WRITES = 50;

  @TempDir Path temporary;

  /// {@return whose cluster it is, and by whom it is replaced}
  static List<Arguments> pairs() {
    return TestTier.cases(
        List.of(Arguments.of(GO_FROM_3_5, OURS)), List.of(Arguments.of(GO_3_5, GO_3_5)));
  }

  /// The directory stays, another program starts on it.
  @ParameterizedTest
  @MethodSource("pairs")
  void membersAreReplacedOnTheirDirectories(Kind etcd, Kind other) {
    replaceAll(
        etcd,
        List.of(other, etcd),
        (cluster, next) -> {
          for (Member member : cluster.members()) {
            member.stop();
            member.become(next);
            member.restart();
            cluster.awaitReady();
          }
        });
  }

  /// The member is removed and an empty one added.
  @ParameterizedTest
  @MethodSource("pairs")
  @Tag("soak")
  void membersAreReplacedByEmptyOnes(Kind etcd, Kind other) {
    replaceAll(
        etcd,
        List.of(other, etcd),
        (cluster, next) -> {
          for (Member member : List.copyOf(cluster.members())) {
            cluster.leave(member);
            cluster.join(next);
          }
        });
  }

  private void replaceAll(Kind etcd, List<Kind> turns, BiConsumer<Cluster, Kind> replacement) {
    History history = new History();
    try (Cluster cluster = Cluster.found(temporary, List.of(etcd, etcd, etcd))) {
      try (Load load = Load.start(cluster, history, "moved", 1)) {
        for (Kind next : turns) {
          load.awaitWrites(WRITES);
          replacement.accept(cluster, next);
          cluster.agree();
        }
        load.awaitWrites(WRITES);
      }
      cluster.agree();
      Verdict.pass(cluster.members().getFirst().server(), history);
    }
  }
}
