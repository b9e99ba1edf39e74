package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.RangeQuery;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// etcd's guide to disaster recovery, to its last line, with the programs of one project alone.
@Tag("cluster")
@Tag("release")
class GuideIT {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(30);

  /// As printed, but for hosts and ports, which become those of loopback.
  private static final String GUIDE =
      """
      etcdctl --endpoints $ENDPOINT snapshot save snapshot.db

      etcdutl snapshot restore snapshot.db \\
        --name m1 \\
        --initial-cluster m1=http://host1:2380,m2=http://host2:2380,m3=http://host3:2380 \\
        --initial-cluster-token etcd-cluster-1 \\
        --initial-advertise-peer-urls http://host1:2380
      etcdutl snapshot restore snapshot.db \\
        --name m2 \\
        --initial-cluster m1=http://host1:2380,m2=http://host2:2380,m3=http://host3:2380 \\
        --initial-cluster-token etcd-cluster-1 \\
        --initial-advertise-peer-urls http://host2:2380
      etcdutl snapshot restore snapshot.db \\
        --name m3 \\
        --initial-cluster m1=http://host1:2380,m2=http://host2:2380,m3=http://host3:2380 \\
        --initial-cluster-token etcd-cluster-1 \\
        --initial-advertise-peer-urls http://host3:2380

      lose_the_cluster

      etcd \\
        --name m1 \\
        --listen-client-urls http://host1:2379 \\
        --advertise-client-urls http://host1:2379 \\
        --listen-peer-urls http://host1:2380 &
      etcd \\
        --name m2 \\
        --listen-client-urls http://host2:2379 \\
        --advertise-client-urls http://host2:2379 \\
        --listen-peer-urls http://host2:2380 &
      etcd \\
        --name m3 \\
        --listen-client-urls http://host3:2379 \\
        --advertise-client-urls http://host3:2379 \\
        --listen-peer-urls http://host3:2380 &
      """;

  @TempDir Path temporary;

  static List<Kind> kinds() {
    return List.of(Kind.OURS, Kind.GO_FROM_3_5);
  }

  @ParameterizedTest
  @MethodSource("kinds")
  @ReleaseCases(1)
  void threeRestoredMembersServeEverything(Kind kind) throws IOException, InterruptedException {
    Files.createDirectory(temporary.resolve("guide"));
    ClusterPlan restored = ClusterPlan.of(3);
    State lost;
    Process guide;
    try (Cluster cluster = Cluster.found(temporary, List.of(kind, kind, kind))) {
      cluster.fill("registry/pods/", 300);
      String granted = cluster.insist("lease", "grant", "3600").out();
      cluster.insist("put", "--lease=" + granted.split(" ", -1)[1], "leased", "for an hour");
      cluster.insist("del", "registry/pods/7");
      lost = State.of(cluster.members().getFirst().place().clientUrl());
      guide = start(kind, cluster, restored);
      Eventually.within(
          Member.PATIENCE,
          () -> "the guide comes to the loss\n" + output(),
          () -> !guide.isAlive() || Files.exists(temporary.resolve("guide/restored")));
      assertThat(guide.isAlive()).as(output()).isTrue();
    }
    Files.createFile(temporary.resolve("guide/lost"));
    try {
      assertServed(restored, lost);
    } finally {
      end(guide);
    }
  }

  private void assertServed(ClusterPlan restored, State lost) {
    for (ClusterPlan.Member member : restored.members()) {
      State[] found = new State[1];
      Eventually.within(
          Member.PATIENCE,
          () -> member.name() + " serves\n" + output(),
          () -> {
            found[0] = State.of(member.clientUrl());
            return true;
          });
      assertThat(found[0]).as(member.name()).isEqualTo(lost);
    }
    Bytes after = Bytes.ofUtf8("after");
    Bytes loss = Bytes.ofUtf8("the loss");
    try (EtcdClient first = open(restored.members().getFirst().clientUrl());
        EtcdClient last = open(restored.members().getLast().clientUrl())) {
      assertThat(first.members())
          .extracting(io.fireweed.api.rpc.Member::getName)
          .containsExactlyInAnyOrder("m1", "m2", "m3");
      last.put(after, loss);
      assertThat(first.find(RangeQuery.key(after)).orElseThrow().getValue().toStringUtf8())
          .isEqualTo("the loss");
    }
  }

  private static EtcdClient open(String url) {
    return EtcdClient.open(ClientOptions.of(url).withCallLimit(CALL_LIMIT));
  }

  /// Runs the guide in a shell that finds these programs first. At its loss it waits for the test.
  private Process start(Kind kind, Cluster cluster, ClusterPlan restored) throws IOException {
    // etcdutl of 3.5 asks for --data-dir, which the guide does not give; its etcdctl does not.
    boolean older = kind == Kind.GO_3_5;
    String script = older ? GUIDE.replace("etcdutl snapshot", "etcdctl snapshot") : GUIDE;
    for (int i = 0; i < restored.members().size(); i++) {
      ClusterPlan.Member member = restored.members().get(i);
      script =
          script
              .replace("http://host" + (i + 1) + ":2380", member.peerUrl())
              .replace("http://host" + (i + 1) + ":2379", member.clientUrl());
    }
    String before =
        """
        set -e
        lose_the_cluster() {
          : >restored
          until [ -e lost ]; do sleep 0.1; done
        }
        """;
    String after = "jobs -p >members\nwait\n";
    Path folder = temporary.resolve("guide");
    Path file = Files.writeString(folder.resolve("guide.sh"), before + script + after);
    ProcessBuilder builder =
        new ProcessBuilder("sh", file.toString())
            .directory(folder.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
    Path programs = Objects.requireNonNull(kind.programs().etcd().getParent());
    String path = programs + ":" + System.getenv("PATH");
    builder.environment().put("PATH", path);
    builder.environment().put("ENDPOINT", cluster.members().getFirst().place().clientUrl());
    return builder.start();
  }

  private void end(Process guide) throws IOException, InterruptedException {
    Path members = temporary.resolve("guide/members");
    if (Files.exists(members)) {
      for (String line : Files.readAllLines(members)) {
        ProcessHandle.of(Long.parseLong(line.strip()))
            .filter(ProcessHandle::destroyForcibly)
            .ifPresent(member -> member.onExit().join());
      }
    }
    guide.destroy();
    guide.waitFor();
  }

  private String output() {
    try {
      return Files.readString(temporary.resolve("guide/output"));
    } catch (IOException e) {
      return e.toString();
    }
  }

  /// What a member serves, with a quorum's word.
  ///
  /// @param hash of the keyspace up to the revision
  private record State(long revision, int hash, long compactRevision, List<Long> leases) {
    static State of(String url) {
      try (EtcdClient client = open(url)) {
        long revision = client.read(RangeQuery.everything(), key -> {}).revision();
        HashKVResponse hash = client.hashKv(client.endpoints().getFirst(), revision);
        return new State(revision, hash.getHash(), hash.getCompactRevision(), client.leases());
      }
    }
  }
}
