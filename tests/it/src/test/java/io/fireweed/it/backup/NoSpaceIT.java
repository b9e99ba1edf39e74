package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// etcd's own alarms are reported, and maintenance ends NOSPACE.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class NoSpaceIT {
  private static final long QUOTA_BYTES = 3_000_000;
  private static final Duration EVERY = Duration.ofSeconds(1);

  /// etcd learns the size of its db only at a commit, so writes can go far beyond the quota.
  private static final String RARE_COMMITS = "--backend-batch-interval=10m";

  /// As under k3s, the client port then has no page of metrics.
  private static final String ONLY_GRPC = "--listen-client-http-urls=http://127.0.0.1:0";

  @TempDir Path folder;

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  void etcdsAlarmsShowEverywhereAndChangeNoVerdict(Kind kind) throws IOException {
    try (WatchedSite prod = new WatchedSite(folder, kind, 1, QUOTA_BYTES, EVERY, RARE_COMMITS)) {
      int port = FreePorts.one();
      prod.machines.getFirst().second = Optional.of("file:" + folder.resolve("second"));
      prod.backUp("listen: " + port);
      prod.startAgents();
      fill(prod);
      prod.awaitPost("warning", "nospace");
      prod.awaitPost("warning", "quota");
      prod.await(
          () -> prod.machines.getFirst().read("status", "").out().contains("[nospace-alarm]"));
      assertThat(prod.fireweed("status").requireSuccess().out())
          .contains("covered", "[nospace-alarm]", "defrag --cluster", "etcdctl alarm disarm")
          .contains("fireweed usage file:", "maintenance: off", "maintenance.compact-after");
      assertThat(prod.fireweed("status", "-w", "json").requireSuccess().out())
          .contains("\"etcd_warnings\":[{\"kind\":\"nospace\"", "\"alarms\":[]");
      assertThat(prod.fireweed("doctor").requireSuccess().out())
          .contains("[nospace-alarm]", "[db-filling-up]", "compact-after");
      assertThat(prod.logs()).contains("warning nospace: ");
      assertThat(page(port, "/metrics"))
          .containsPattern("fireweed_etcd_warning\\{.*\"nospace\".*} 1\n");
      assertThat(page(port, "/healthz")).isEqualTo("ok\n");

      prod.agents.getFirst().await(1, RunningAgent.stored(prod.site.client().revision()));
      prod.site.client().compact(prod.site.client().revision() - 1);
      prod.await(() -> {
        prod.site.etcdctl("defrag --command-timeout=2m");
        return prod.site.client().status().getDbSize() < QUOTA_BYTES / 2;
      });
      prod.awaitPost("resolved", "quota");
      assertThat(prod.fireweed("status").out()).contains("has room again", "alarm disarm");
      prod.site.etcdctl("alarm disarm");
      prod.awaitPost("resolved", "nospace");
      assertThat(prod.posts("warning")).hasSize(2);

      prod.site
          .client()
          .call(
              MaintenanceGrpc.getAlarmMethod(),
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setMemberID(prod.site.id(0))
                  .setAlarm(AlarmType.CORRUPT)
                  .build());
      prod.awaitPost("warning", "corrupt");
      assertThat(prod.fireweed("status").requireSuccess().out()).contains("[corrupt-alarm]");
      assertThat(prod.fireweed("doctor").out()).contains("[corrupt-alarm]");
      assertThat(prod.posts("alarm")).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "GO_3_4, 3, " + RARE_COMMITS,
    "GO_FROM_3_5, 3, " + ONLY_GRPC,
    "OURS, 1, " + RARE_COMMITS
  })
  void aFullClusterIsCompactedDefragmentedAndDisarmed(@Kind.Named Kind kind, int size, String flag)
      throws IOException {
    try (WatchedSite prod =
        new WatchedSite(folder, kind, size, QUOTA_BYTES, EVERY, RARE_COMMITS, flag)) {
      if (flag.equals(ONLY_GRPC)) {
        keepOnlyDataDirectories(prod);
      }
      fill(prod);
      prod.backUp("maintenance: {compact-after: 1s, defragment: {window: 00:00-24:00, rest: 1s}}");
      assertThat(prod.fireweed("status").out()).contains("of the quota of 3.0 MB");
      prod.startAgents();
      prod.await(() -> prod.logs().contains("disarmed NOSPACE"));
      prod.await(() -> prod.write(client -> client.put("after", "the alarm")));
      for (int i = 0; i < size; i++) {
        prod.agents.get(i).awaitLog("defragmented " + prod.site.member(i).name());
        prod.agents.get(i).await(coverage -> coverage.warnings().isEmpty());
      }
      prod.requireWholeBackups();
      assertThat(prod.machines.getFirst().contents("@latest").keys()).hasSize(2);
    }
  }

  @Test
  void aDataDirectoryIsEnoughForMaintenanceAndForNothingElse() throws IOException {
    Kind kind = Kind.GO_FROM_3_5;
    try (WatchedSite prod = new WatchedSite(folder, kind, 3, QUOTA_BYTES, EVERY, RARE_COMMITS)) {
      keepOnlyDataDirectories(prod);
      fill(prod);
      prod.backUp("maintenance: {compact-after: 1s}");
      Saver first = prod.machines.getFirst();
      assertThat(first.head().notes("member-id"))
          .containsExactly(Long.toHexString(prod.site.id(0)));
      assertThat(first.head().notes(Head.MEMBER)).isEmpty();
      for (String verb : List.of("recover", "restore", "join", "start", "stop")) {
        ProgramRun refused = prod.fireweed("node", verb);
        assertThat(refused.exitCode()).as("%s", refused).isEqualTo(2);
        assertThat(refused.err()).contains("serves only maintenance");
      }
      assertThat(prod.fireweed("node", "guard").requireSuccess().err()).isEmpty();

      prod.startAgents();
      // The members rest between their turns, so the first shows that the agents know each other.
      prod.await(() -> prod.logs().contains("defragmented "));
      assertThat(prod.posts("alarm")).isEmpty();
    }
  }

  @Test
  void maintenanceWaitsForAnOpenRecoveryAndForAMachineInTheSecondRepository() throws IOException {
    try (WatchedSite prod = new WatchedSite(folder, Kind.GO, 1, QUOTA_BYTES, EVERY, RARE_COMMITS)) {
      Saver timer = new Saver(folder, prod.site.urls());
      timer.id = "timer";
      timer.location = "file:" + folder.resolve("second");
      prod.machines.getFirst().second = Optional.of(timer.location);
      prod.site.client().put("key", "first");
      // Its head looks as old as after an outage of the store.
      timer.ahead = Duration.ofHours(-1);
      timer.backup();
      timer.ahead = Duration.ZERO;
      fill(prod);
      prod.backUp("maintenance: {compact-after: 1s, defragment: {window: 00:00-24:00}}");
      prod.fireweed("recover", "--at=rev:2").requireSuccess();
      prod.startAgents();
      RunningAgent agent = prod.agents.getFirst();
      agent.awaitLog("compaction waits: the recovery plan");
      agent.awaitLog("defragmentation waits: the recovery plan");
      assertThat(agent.log()).doesNotContain("compacted", "defragmenting");
      prod.await(() -> prod.fireweed("status").out().contains("maintenance is at work"));

      prod.fireweed("recover", "cancel").requireSuccess();
      agent.awaitLog("the machine timer has saved only up to revision 2 in " + timer.location);
      assertThat(agent.log()).doesNotContain("disarmed");
      timer.backup();
      agent.awaitLog("disarmed NOSPACE");
      assertThat(timer.current().all(ObjectKind.HOLE)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFullLearnerIsNamedAndKeepsTheAlarmUntilItIsRemoved(boolean hasLogin) throws IOException {
    Kind kind = EtcdPrograms.find("3.6").isPresent() ? Kind.GO_3_6 : Kind.GO_FROM_3_5;
    try (WatchedSite prod = new WatchedSite(folder, kind, 1, 100 * QUOTA_BYTES, EVERY);
        RealEtcd learner = addLearner(prod.site)) {
      prod.await(() -> !prod.write(client -> client.put("key", "x".repeat(100_000))));
      String id =
          prod.site
              .member(0)
              .running()
              .etcdctl("member", "list")
              .out()
              .lines()
              .filter(line -> line.contains(learner.clientUrl()))
              .findFirst()
              .orElseThrow()
              .split(",", 2)[0];
      if (hasLogin) {
        prod.site.etcdctl("user add root:secret");
        prod.site.etcdctl("user grant-role root root");
        prod.site.etcdctl("auth enable");
        prod.machines.getFirst().clusterSettings = ", user: 'root:secret'";
      }
      prod.backUp("maintenance: on");
      prod.startAgents();
      prod.await(() ->
          prod.logs().contains("disarming NOSPACE waits") || prod.logs().contains("disarmed"));
      assertThat(prod.logs())
          .contains("waits: the db of the learner m2 (" + id + ") is not below 90 %")
          .doesNotContain("disarmed");
      assertThat(prod.fireweed("status").out())
          .contains("the learner m2", "etcdctl member remove " + id)
          .doesNotContain("has room again", "defrag --cluster");

      prod.site.etcdctl((hasLogin ? "--user=root:secret " : "") + "member remove " + id);
      prod.await(() -> prod.logs().contains("disarmed NOSPACE"));
    }
  }

  /// The learner has the small quota, so it alone gets full.
  private RealEtcd addLearner(Site site) {
    ClusterPlan.Member place = ClusterPlan.of(2).members().getLast();
    site.etcdctl("member add m2 --learner --peer-urls=" + place.peerUrl());
    RealEtcd learner =
        RealEtcd.launch(
            site.member(0).kind().programs(),
            new ClusterPlan("not-read", List.of(site.member(0).place(), place)),
            place,
            folder.resolve("learner"),
            List.of(
                "--initial-cluster-state=existing", "--quota-backend-bytes=" + QUOTA_BYTES / 6));
    learner.process().awaitLog("ready to serve client requests");
    return learner;
  }

  @Test
  void anUnknownQuotaKeepsTheAlarmUntilASettingGivesIt() throws IOException {
    try (WatchedSite prod =
        new WatchedSite(folder, Kind.GO_3_5, 1, QUOTA_BYTES, EVERY, RARE_COMMITS, ONLY_GRPC)) {
      fill(prod);
      // Without the section member, the agent cannot read the flags of etcd.
      Saver machine = prod.machines.getFirst();
      machine.settings = "";
      prod.backUp("maintenance: {compact-after: 1s, defragment: off}");
      prod.startAgents();
      RunningAgent agent = prod.agents.getFirst();
      agent.awaitLog("compacted up to");
      prod.await(() -> {
        prod.site.etcdctl("defrag --command-timeout=2m");
        return prod.site.client().status().getDbSize() < QUOTA_BYTES / 2;
      });
      agent.awaitLog("disarming NOSPACE waits");
      assertThat(agent.log()).contains("cluster.quota").doesNotContain("disarmed");

      machine.clusterSettings = ", quota: " + QUOTA_BYTES;
      machine.command().requireSuccess();
      agent.awaitLog("disarmed NOSPACE");
      agent.await(
          coverage -> coverage.db().filter(db -> db.quotaBytes() == QUOTA_BYTES).isPresent());
    }
  }

  private static void keepOnlyDataDirectories(WatchedSite prod) {
    for (Saver machine : prod.machines) {
      machine.settings = machine.settings.replaceFirst("name: \\w+, (.*), start:.*}", "$1}");
    }
  }

  /// Leaves more old revisions than fit, so that only a compaction makes room.
  private static void fill(WatchedSite prod) {
    Consumer<Client> put = client -> client.put("key", "x".repeat(100_000));
    for (int i = 0; i < 40; i++) {
      prod.write(put);
    }
    prod.await(() -> {
      prod.site.members().forEach(Member::catchUp);
      // This commits the db, and leaves no free pages.
      prod.site.etcdctl("defrag --cluster --command-timeout=2m");
      return !prod.write(put);
    });
  }

  private static String page(int port, String path) throws IOException {
    try (InputStream in = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
