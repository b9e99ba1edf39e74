package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.GO_FROM_3_5;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.history.History;
import io.fireweed.it.history.Verdict;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A cluster grows, changes and shrinks by `etcdctl member` and `move-leader`, while clients write.
@Tag("cluster")
@Tag("release")
class MemberChangesIT {
  @TempDir Path temporary;

  static List<List<Kind>> splits() {
    return TestTier.cases(
        List.of(List.of(OURS, OURS, OURS), List.of(OURS, GO_FROM_3_5, GO_FROM_3_5)),
        List.of(List.of(GO_FROM_3_5, OURS, OURS), List.of(GO_3_5, GO_3_5, GO_3_5)));
  }

  @ParameterizedTest
  @MethodSource("splits")
  @ReleaseCases(2)
  void everyChangeOfEtcdctlIsMade(List<Kind> kinds) {
    History history = new History();
    // A cluster that ours founds is of 3.7, which Go's 3.5 cannot join.
    try (Cluster cluster = Cluster.found(temporary, kinds, "--fireweed-cluster-version=3.5")) {
      try (Load load = Load.start(cluster, history, "changed", 1)) {
        load.awaitWrites(50);
        // The cluster's version has risen to the release of its upstream members.
        Member learner = addLearner(cluster, kinds.contains(GO_FROM_3_5) ? GO_FROM_3_5 : GO_3_5);
        load.awaitWrites(50);
        promote(cluster, learner);
        load.awaitWrites(50);
        moveLeader(cluster, learner);
        load.awaitWrites(50);
        moveLeader(cluster, cluster.members().getFirst());
        moveToOtherPort(cluster, cluster.members().getFirst());
        load.awaitWrites(50);
        cluster.leave(cluster.members().get(1));
        load.awaitWrites(50);
      }
      cluster.agree();
      assertThat(list(cluster)).hasSize(kinds.size()).allMatch(line -> line.contains(", started,"));
      Verdict.pass(cluster.members().getFirst().server(), history);
    }
  }

  private static List<String> list(Cluster cluster) {
    return cluster.insist("member", "list").out().lines().toList();
  }

  private static Member addLearner(Cluster cluster, Kind kind) {
    int before = list(cluster).size();
    Member learner = cluster.place(kind);
    String added =
        cluster
            .insist(
                "member",
                "add",
                learner.name(),
                "--learner",
                "--peer-urls=" + learner.place().peerUrl())
            .out();
    assertThat(added)
        .contains(" to cluster ")
        .contains("ETCD_NAME=\"" + learner.name() + "\"")
        .contains(learner.name() + "=" + learner.place().peerUrl())
        .contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    assertThat(list(cluster)).hasSize(before + 1).anyMatch(line -> line.contains(", unstarted,"));
    cluster.startAdded(learner);
    return learner;
  }

  /// That is refused until the learner has what the leader has.
  private static void promote(Cluster cluster, Member learner) {
    String id = cluster.idOf(learner);
    assertThat(cluster.insist("member", "promote", id).out())
        .containsPattern("Member +" + id + " promoted in cluster ");
    assertThat(list(cluster)).allMatch(line -> line.endsWith(", false"));
    cluster.awaitReady();
  }

  private static void moveLeader(Cluster cluster, Member next) {
    assertThat(cluster.makeLeader(next).out()).contains("Leadership transferred from ");
  }

  /// The leader: it hands over before it ends.
  private static void moveToOtherPort(Cluster cluster, Member member) {
    String url = "http://127.0.0.1:" + FreePorts.one();
    String id = cluster.idOf(member);
    assertThat(cluster.insist("member", "update", id, "--peer-urls=" + url).out())
        .containsPattern("Member +" + id + " updated in cluster ");
    if (cluster.awaitLeader() != member) {
      cluster.makeLeader(member);
    }
    member.stop();
    assertThat(member.running().logText()).contains("leadership transfer finished");
    member.listenAt(url);
    member.restart();
    cluster.awaitReady();
    assertThat(list(cluster)).anyMatch(line -> line.startsWith(id) && line.contains(url));
  }
}
