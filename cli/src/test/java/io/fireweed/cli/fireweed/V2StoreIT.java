package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Go's etcd is the oracle: for what a log leads to, and for what starts from our files.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class V2StoreIT {
  private final Path folder;

  V2StoreIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  @GateCases(2)
  void aDrawnHistoryEndsAsOnTheServer(String release) {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    SeededRandom.check(
        TestTier.rounds(1, 5),
        random -> {
          Path data = Files.createTempDirectory(folder, "data");
          List<String> tree;
          long index;
          try (V2Client client =
              start(programs, data, "--snapshot-count=" + (60 + random.nextInt(200)))) {
            history(client, random);
            tree = client.tree();
            index = client.index();
            FireweedRun.of("v2", "ls", data).requireExit(4);
          }
          // From every .snap file in turn, and at last from the first entry.
          for (Path file : new LocalDisk().list(MemberDir.of(data).snapDir()).reversed()) {
            Files.delete(file);
            FireweedRun run = FireweedRun.of("v2", "export", data).requireExit(0);
            assertThat(V2Answers.ofExport(run))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(tree);
            assertThat(V2Answers.parse(run.out()).path("index").asLong()).isEqualTo(index);
          }
        });
  }

  private static void history(V2Client client, Random random) throws Exception {
    RealEtcd etcd = client.etcd();
    // The cluster's version takes the third index, and decides about updates of directories.
    Eventually.within(Duration.ofMinutes(2), () -> "a version", () -> client.index() >= 3);
    List<String> urls =
        ClusterPlan.of(2).members().stream()
            .map(member -> "--peer-urls=" + member.peerUrl())
            .toList();
    client.draw(random, 200);
    String id =
        etcd.etcdctl("member", "add", "l1", "--learner", urls.getFirst())
            .requireSuccess()
            .out()
            .split("\\s+", -1)[1];
    assertThat(etcd.etcdctl("member", "add", "l2", "--learner", urls.getLast()).err())
        .contains("too many learner");
    assertThat(etcd.etcdctl("member", "update", id, "--peer-urls=" + etcd.member().peerUrl()).err())
        .contains("exists");
    etcd.etcdctl("member", "update", id, urls.getLast()).requireSuccess();
    etcd.etcdctl("member", "remove", id).requireSuccess();
    assertThat(client.send("PUT", "/auth/roles/r", "{\"role\":\"r\"}").statusCode()).isEqualTo(201);
    etcd.etcdctl("put", "v3", "1").requireSuccess();
    client.settle();
    client.draw(random, 200);
    client.node("POST", "/queue?value=last");
    client.settle();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void aMigratedTreeIsServed(String release) throws Exception {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    Path snapshot = folder.resolve("s.db");
    FireweedRun.of(
            "v2",
            "migrate",
            CrashedCluster.unpack("v2-store", folder).resolve("v23"),
            "-o",
            snapshot)
        .requireExit(0);
    ClusterPlan plan = ClusterPlan.of(1);
    Path data = folder.resolve("data");
    programs
        .offlineTool(
            List.of(
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir=" + data,
                "--name=m1",
                "--initial-cluster=" + plan.initialCluster(),
                "--initial-advertise-peer-urls=" + plan.members().getFirst().peerUrl()))
        .requireSuccess();

    try (RealEtcd etcd = RealEtcd.start(programs, plan, data)) {
      assertThat(etcd.etcdctl("get", "/", "--prefix").out())
          .hasLineCount(40)
          .contains("/app/_hidden\nh\n");
      assertThat(etcd.etcdctl("lease", "timetolive", "1", "--keys").out())
          .contains("TTL(35", "/locks/a", "/locks/c");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  @Tag("release")
  void ourBackupKeepsWhatGosLoses(String release) throws Exception {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    Path data = folder.resolve("data");
    List<String> tree;
    try (V2Client client = start(programs, data, "--snapshot-count=10000")) {
      Eventually.within(Duration.ofMinutes(2), () -> "a version", () -> client.index() >= 3);
      client.node("PUT", "/plain?value=1&ttl=9000");
      client.node(
          "PUT",
          "/cas?value=new&prevIndex=" + client.node("PUT", "/cas?value=old").path("modifiedIndex"));
      client.etcd().etcdctl("put", "v3", "kept").requireSuccess();
      client.draw(new Random(1), 50);
      client.settle();
      tree = client.tree();
      V2Answers.backup(data, folder.resolve("live")).requireExit(1);
      V2Answers.backup(data, folder.resolve("live"), "--with-v3=false").requireExit(0);
    }
    V2Answers.backup(data, folder.resolve("full")).requireExit(0);
    ProgramRun.of(
            List.of(
                programs.etcdctl().toString(),
                "backup",
                "--data-dir=" + data,
                "--backup-dir=" + folder.resolve("go")),
            Map.of("ETCDCTL_API", "2"),
            Duration.ofMinutes(2))
        .requireSuccess();

    try (V2Client go = start(programs, folder.resolve("go"), "--force-new-cluster");
        V2Client live =
            start(EtcdPrograms.assume("3.4"), folder.resolve("live"), "--force-new-cluster");
        V2Client full = start(programs, folder.resolve("full"), "--force-new-cluster")) {
      assertThat(live.tree()).containsExactlyInAnyOrderElementsOf(tree);
      assertThat(full.tree()).containsExactlyInAnyOrderElementsOf(tree);
      assertThat(live.etcd().etcdctl("get", "v3").requireSuccess().out()).isEmpty();
      assertThat(full.etcd().etcdctl("get", "v3").out()).contains("kept");
      assertThat(go.node("GET", "/plain").path("expiration"))
          .isEqualTo(live.node("GET", "/plain").path("expiration"));
      assertThat(go.node("GET", "/cas").path("value").asText()).isEqualTo("old");
      assertThat(live.send("GET", "/keys/cas?wait=true&waitIndex=1", "").body())
          .contains("outdated");
      for (V2Client client : List.of(go, live, full)) {
        assertThat(client.etcd().etcdctl("member", "list").out())
            .hasLineCount(1)
            .contains(", m1, http://localhost:2380, ");
        assertThat(client.node("PUT", "/after?value=1").isObject()).isTrue();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 10_000})
  @Tag("release")
  void aDirectoryWithV2KeysAloneBecomesAV3ClusterByTwoCommands(int snapshotCount) throws Exception {
    EtcdPrograms programs = EtcdPrograms.assume("3.4");
    StringBuilder expected = new StringBuilder();
    try (V2Client client =
        start(programs, folder.resolve("old"), "--snapshot-count=" + snapshotCount)) {
      for (int i = 10; i < 30; i++) {
        client.node("PUT", "/app/k" + i + "?value=v" + i);
        expected.append("/app/k" + i + "\nv" + i + "\n");
      }
    }
    ClusterPlan plan = ClusterPlan.of(1);

    FireweedRun.of("v2", "migrate", folder.resolve("old"), "--output", folder.resolve("s.db"))
        .requireExit(0);
    FireweedRun.of(
            "restore",
            folder.resolve("s.db"),
            "--members",
            plan.initialCluster(),
            "--output-dir",
            folder)
        .requireExit(0);

    try (RealEtcd etcd = RealEtcd.start(programs, plan, folder.resolve("m1"))) {
      assertThat(etcd.etcdctl("get", "", "--prefix").out()).isEqualTo(expected.toString());
    }
  }

  private static V2Client start(EtcdPrograms programs, Path data, String flag) {
    return new V2Client(
        RealEtcd.start(programs, data, "--enable-v2", "--strict-reconfig-check=false", flag));
  }
}
