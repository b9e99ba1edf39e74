package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_4;
import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.GO_FROM_3_5;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.history.History;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.WatchStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Members that lack more entries than the others keep get a snapshot; their clients notice
/// nothing.
@Tag("cluster")
@Tag("release")
class BehindMemberIT {
  /// More than the 5000 that etcd keeps for members that are behind.
  private static final int ENTRIES = 6000;

  /// More than a leader sends without an answer. They wait in the socket, so they must hold little.
  private static final int MESSAGES = 520;

  /// A pattern. The second words are those of etcd 3.4.
  private static final String SENT =
      "sent database snapshot|database snapshot .* sent out successfully";

  @TempDir Path temporary;

  /// {@return who leads, and who was away}
  static List<List<Kind>> pairs() {
    return TestTier.cases(
        List.of(List.of(OURS, OURS), List.of(GO_FROM_3_5, OURS), List.of(OURS, GO_FROM_3_5)),
        List.of(List.of(OURS, GO_3_4), List.of(GO_3_4, OURS), List.of(GO_3_5, GO_3_5)));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @ReleaseCases(3)
  void whoWasAwayAndWhoIsNewComeBySnapshot(List<Kind> pair) {
    Kind sender = pair.getFirst();
    Kind receiver = pair.getLast();
    List<Kind> kinds = List.of(sender, sender, receiver);
    try (Cluster cluster = Cluster.found(temporary, kinds, "--snapshot-count=100")) {
      Member away = cluster.members().getLast();
      try (Client client = away.connect();
          WatchStream watch = client.watch()) {
        watch.created(Ask.watchPrefix("a/"));
        away.freeze();
        cluster.fill("a/first", MESSAGES, 1);
        cluster.fill("a/", ENTRIES);
        away.thaw();
        long revision = cluster.agree();
        awaitMoreSnapshots(cluster, 0);
        assertThat(watch.events((int) revision - 1))
            .extracting(event -> event.getKv().getModRevision())
            .isEqualTo(LongStream.rangeClosed(2, revision).boxed().toList());
      }

      // What was received must hold everything that a start needs.
      away.kill();
      away.restart();
      cluster.agree();

      int before = snapshotsSent(cluster);
      // Etcd 3.7 that got a snapshot of many entries serves only after one more was written.
      Member joiner;
      try (Load _ = Load.start(cluster, new History(), "meanwhile", 1)) {
        joiner = cluster.join(receiver);
      }
      cluster.agree();
      awaitMoreSnapshots(cluster, before);
      joiner.kill();
      cluster.fill("b/", 1);
      joiner.restart();
      cluster.agree();
    }
  }

  private static void awaitMoreSnapshots(Cluster cluster, int before) {
    Eventually.within(Member.PATIENCE, () -> SENT, () -> snapshotsSent(cluster) > before);
  }

  private static int snapshotsSent(Cluster cluster) {
    return cluster.members().stream()
        .mapToInt(member -> member.running().logText().split(SENT, -1).length - 1)
        .sum();
  }
}
