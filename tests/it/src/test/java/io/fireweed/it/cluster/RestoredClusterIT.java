package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// One snapshot restored for three members, whoever restores it and whoever starts on it, in any
/// order: together they serve what was saved.
@Tag("cluster")
@Tag("release")
class RestoredClusterIT {
  private static final int KEYS = 200;

  @TempDir Path temporary;

  /// Who restores, and who starts.
  record Origin(Kind restorer, List<Kind> members) {}

  static List<Origin> origins() {
    return TestTier.cases(
        List.of(
            new Origin(Kind.OURS, List.of(Kind.OURS, Kind.OURS, Kind.OURS)),
            new Origin(Kind.OURS, List.of(Kind.OURS, Kind.GO_3_7, Kind.OURS)),
            new Origin(Kind.GO_3_7, List.of(Kind.GO_3_7, Kind.GO_3_7, Kind.OURS))),
        List.of(
            new Origin(Kind.OURS, List.of(Kind.GO_3_4, Kind.GO_3_4, Kind.GO_3_4)),
            new Origin(Kind.GO_3_5, List.of(Kind.OURS, Kind.GO_3_5, Kind.OURS)),
            new Origin(Kind.GO_3_4, List.of(Kind.OURS, Kind.OURS, Kind.OURS)),
            new Origin(Kind.GO_3_5, List.of(Kind.OURS, Kind.OURS, Kind.OURS)),
            new Origin(Kind.OURS, List.of(Kind.GO_3_5, Kind.GO_3_5, Kind.GO_3_5))));
  }

  @ParameterizedTest
  @MethodSource("origins")
  @ReleaseCases({2, 3})
  void membersOfOneSnapshotFindEachOther(Origin origin) {
    EtcdPrograms tool = origin.restorer().programs();
    List<Kind> kinds = origin.members();
    kinds.forEach(Kind::programs);
    boolean newest = kinds.contains(Kind.GO_3_7);
    Path snapshot = save((newest ? Kind.GO_3_7 : Kind.GO_3_4).programs());
    ClusterPlan plan = ClusterPlan.of(3);
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < kinds.size(); i++) {
      ClusterPlan.Member place = plan.members().get(i);
      Path directory = temporary.resolve(place.name());
      restore(tool, snapshot, plan, place, directory);
      members.add(new Member(place, directory, kinds.get(i), List.of()));
    }

    SeededRandom.check(
        1,
        random -> {
          Collections.shuffle(members, random);
          startAndCompare(members, random);
        });
  }

  static List<Arguments> replaced() {
    return List.of(
        Arguments.of(Kind.GO_3_4, Kind.OURS),
        Arguments.of(Kind.GO_3_4, Kind.GO_3_4),
        Arguments.of(Kind.GO_3_5, Kind.GO_3_4));
  }

  /// The founding URLs and token give the member that was replaced its id again, and etcd 3.4
  /// leaves the mark that it was removed. Members of 3.4 that run there first leave it too, and the
  /// rows of the one that took its place.
  @ParameterizedTest
  @MethodSource("replaced")
  @ReleaseCases(1)
  void whoWasReplacedIsBackAfterARestoreForTheFounders(Kind lost, Kind first) {
    Path snapshot = temporary.resolve("replaced.db");
    ClusterPlan founders;
    try (Cluster cluster = Cluster.found(temporary, List.of(lost, lost, lost))) {
      founders = cluster.present();
      cluster.leave(cluster.members().getLast());
      Member _ = cluster.join(lost);
      cluster.fill("k", KEYS);
      Member saved = cluster.members().getFirst();
      // A follower saves what it has applied: a read waits until that is everything.
      saved.running().etcdctl("get", "k0").requireSuccess();
      saved.running().etcdctl("snapshot", "save", snapshot.toString()).requireSuccess();
    }
    List<Member> members = new ArrayList<>();
    for (ClusterPlan.Member place : founders.members()) {
      Path directory = temporary.resolve("restored-" + place.name());
      restore(Kind.GO_3_4.programs(), snapshot, founders, place, directory);
      members.add(new Member(place, directory, first, List.of()));
    }
    startAndCompare(members, new Random(1));
    if (first != Kind.OURS) {
      members.forEach(member -> member.become(Kind.OURS));
      startAndCompare(members, new Random(1));
    }
  }

  private static void startAndCompare(List<Member> members, Random random) {
    try {
      members.get(0).restart();
      members.get(1).restart();
      if (random.nextBoolean()) {
        members.get(0).awaitReady();
        members.get(1).awaitReady();
      }
      members.get(2).restart();
      members.forEach(Member::awaitReady);
      EtcdPrograms programs = EtcdPrograms.assume("3.4");
      for (Member member : members) {
        String endpoint = "--endpoints=" + member.place().clientUrl();
        ProgramRun count =
            programs.etcdctl(
                List.of(endpoint, "get", "k", "--prefix", "--keys-only", "--write-out=fields"));
        assertThat(count.requireSuccess().out()).contains("\"Count\" : " + KEYS);
        ProgramRun listed = programs.etcdctl(List.of(endpoint, "member", "list"));
        assertThat(listed.requireSuccess().out().lines())
            .hasSize(members.size())
            .allMatch(line -> line.contains(", started, "));
        programs.etcdctl(List.of(endpoint, "put", "after", member.name())).requireSuccess();
      }
      assertThat(members).allMatch(Member::isRunning);
      for (Member member : members) {
        String endpoint = "--endpoints=" + member.place().clientUrl();
        ProgramRun read = programs.etcdctl(List.of(endpoint, "get", "after", "--print-value-only"));
        assertThat(read.requireSuccess().out().strip()).isEqualTo(members.getLast().name());
      }
    } finally {
      members.forEach(Member::close);
    }
  }

  private Path save(EtcdPrograms etcd) {
    Path snapshot = temporary.resolve("snapshot.db");
    try (RealEtcd member = RealEtcd.start(etcd, temporary.resolve("lost"))) {
      // One call for many keys; a transaction may hold 128.
      for (int from = 0; from < KEYS; from += KEYS / 2) {
        StringBuilder puts = new StringBuilder("\n");
        for (int i = from; i < from + KEYS / 2; i++) {
          puts.append("put k%d v%d\n".formatted(i, i));
        }
        etcd.etcdctlReading(
                puts.append("\n\n").toString(), List.of("--endpoints=" + member.clientUrl(), "txn"))
            .requireSuccess();
      }
      member.etcdctl("snapshot", "save", snapshot.toString()).requireSuccess();
    }
    return snapshot;
  }

  private static void restore(
      EtcdPrograms tool, Path snapshot, ClusterPlan plan, ClusterPlan.Member self, Path directory) {
    tool.offlineTool(
            List.of(
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir=" + directory,
                "--name=" + self.name(),
                "--initial-cluster=" + plan.initialCluster(),
                "--initial-cluster-token=" + plan.token(),
                "--initial-advertise-peer-urls=" + self.peerUrl()))
        .requireSuccess();
  }
}
