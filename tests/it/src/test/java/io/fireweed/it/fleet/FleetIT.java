package io.fireweed.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.TcpRelay;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Waiting;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clusters come, change, hang and go while one agent backs them up.
@Tag("backup")
@Tag("release")
class FleetIT {
  private static final String READ_AGAIN = "are read again";

  @TempDir Path root;
  private final Map<String, RealEtcd> members = new TreeMap<>();
  private final Map<String, EtcdClient> clients = new ConcurrentHashMap<>();
  private final int port = FreePorts.one();

  @AfterEach
  void endMembers() {
    members.values().forEach(RealEtcd::close);
    clients.values().forEach(EtcdClient::close);
  }

  @Test
  @Tag("soak")
  void twentyClustersAreRestoredWithEqualValuesAfterOneHungAndSomeCameAndWent() throws Exception {
    FleetMachine machine = new FleetMachine(root, "listen: 127.0.0.1:" + port);
    List<String> names = IntStream.range(0, 20).mapToObj("c%02d"::formatted).toList();
    startMembers(names);
    Bytes large = Bytes.of(new byte[1 << 20]);
    IntStream.range(0, 40).forEach(_ -> clients.get("c19").put(Bytes.ofUtf8("large"), large));
    clients.get("c19").delete(Bytes.ofUtf8("large"));
    for (String name : names.subList(0, 15)) {
      add(machine, name);
    }
    Map<String, String> expected = new TreeMap<>();
    try (RunningAgent agent = machine.startAgent()) {
      try (ScheduledExecutorService writers = Executors.newScheduledThreadPool(3)) {
        names.forEach(
            name -> writers.scheduleWithFixedDelay(() -> tryToWrite(name), 0, 1, TimeUnit.SECONDS));
        awaitSummary(machine, agent, "15 clusters: 15 covered");
        members.get("c07").process().signal("STOP");
        for (String name : names.subList(15, 20)) {
          add(machine, name);
        }
        for (String name : names) {
          if (!name.equals("c07")) {
            machine.awaitStored(agent, name, write(name));
          }
        }
        oneClusterAloneHasAnAlarm(machine, agent);
        members.get("c07").process().signal("CONT");
      }
      aRemovedClusterKeepsItsBackups(machine, agent);
      for (String name : names) {
        if (!name.equals("c03")) {
          machine.awaitStored(agent, name, write(name));
        }
        expected.put(name, valuesOf(members.get(name)));
      }
      assertThat(agent.log()).doesNotContain(READ_AGAIN);
      members.values().forEach(RealEtcd::kill);
    }

    for (String name : names) {
      restore(machine, name);
    }
    for (String name : names) {
      members.get(name).awaitReady(FleetMachine.PATIENCE);
      assertThat(valuesOf(members.get(name))).as(name).isEqualTo(expected.get(name)).contains(name);
    }
  }

  private void oneClusterAloneHasAnAlarm(FleetMachine machine, RunningAgent agent)
      throws IOException {
    List<String> lines =
        awaitSummary(machine, agent, "20 clusters: 1 with an alarm, 19 covered")
            .requireExit(3)
            .out()
            .lines()
            .toList();
    assertThat(lines).hasSize(22);
    assertThat(lines.get(1)).matches("c07 +alarm .* (behind|failing).*");
    assertThat(machine.fireweed("status --summary -w json").out().lines())
        .hasSize(20)
        .first()
        .asString()
        .contains("\"c07\"");
    assertThat(machine.fireweed("status --cluster other").requireExit(2).err())
        .contains("only c00, ", "c09, and 10 more");
    assertThat(List.of(health(""), health("?cluster=c07"), health("?cluster=c08")))
        .containsExactly(503, 503, 200);
  }

  private void aRemovedClusterKeepsItsBackups(FleetMachine machine, RunningAgent agent)
      throws IOException {
    for (String name : List.of("c02", "c03")) {
      machine.awaitStored(agent, name, write(name));
      Files.delete(machine.folder().resolve(name + ".yaml"));
      agent.awaitLog(name + ": the cluster is removed");
    }
    assertThat(health("?cluster=c03")).isEqualTo(404);
    add(machine, "c02");
    agent.awaitLog("c02: the cluster is added");
  }

  /// The hint of that alarm names a command with `--cluster`, which the agent itself does not take.
  @Test
  void aClusterThatStartsEmptyEndsNoOther() throws Exception {
    FleetMachine machine = new FleetMachine(root, "");
    startMembers(List.of("wiped", "other"));
    add(machine, "wiped");
    add(machine, "other");
    write("wiped");
    try (LoggedProcess agent = RunningAgent.process(machine.configuration(), Map.of())) {
      agent.awaitLog("wiped: saved up to");
      agent.awaitLog("other: saved up to");
      RealEtcd wiped = members.get("wiped");
      wiped.kill();
      launch("wiped", new ClusterPlan("wiped", List.of(wiped.member())), root.resolve("empty"));

      agent.await(
          FleetMachine.PATIENCE, "the alarm", () -> agent.log().contains("--cluster wiped"));

      clients.get("other").put(Bytes.ofUtf8("after"), Bytes.ofUtf8("the alarm"));
      agent.await(
          FleetMachine.PATIENCE,
          "the next backup",
          () -> machine.fireweed("get @latest after --cluster other").out().contains("the alarm"));
    }
  }

  @Test
  void theOldNameOfARenamedClusterIsListedAndNotChecked() throws Exception {
    FleetMachine machine = new FleetMachine(root, "");
    startMembers(List.of("shop", "other"));
    add(machine, "shop");
    add(machine, "other");
    machine.fireweed("backup").requireSuccess();
    Files.move(machine.folder().resolve("shop.yaml"), machine.folder().resolve("webshop.yaml"));
    machine.fireweed("backup").requireSuccess();

    assertThat(machine.fireweed("points --max-age 1h").requireSuccess().err())
        .contains("shop is not checked");
    assertThat(machine.fireweed("points --max-age 1ms").requireExit(3).err())
        .contains("Error: webshop: ")
        .doesNotContain("Error: shop: ");
  }

  @Test
  void theSnapshotOfARemovedClusterIsBrokenOff() throws Exception {
    FleetMachine machine = new FleetMachine(root, "listen: 127.0.0.1:" + port);
    int slowPort = FreePorts.one();
    String url = "http://127.0.0.1:" + slowPort;
    RealEtcd member =
        RealEtcd.start(FleetMachine.etcd(), root.resolve("slow"), "--advertise-client-urls=" + url);
    members.put("slow", member);
    clients.put("slow", EtcdClient.open(ClientOptions.of(member.clientUrl())));
    Bytes large = Bytes.of(new byte[1 << 20]);
    IntStream.range(0, 10).forEach(n -> clients.get("slow").put(Bytes.ofUtf8("k" + n), large));
    Path file = Files.writeString(machine.folder().resolve("slow.yaml"), "endpoints: " + url);
    AtomicLong passedBytes = new AtomicLong();
    TcpRelay.Tap trickle =
        new TcpRelay.Tap() {
          @Override
          public byte[] toServer(byte[] piece) {
            return piece;
          }

          @Override
          public byte[] toCaller(byte[] piece) {
            passedBytes.addAndGet(piece.length);
            boolean _ = Waiting.hasPaused(Duration.ofMillis(piece.length / 100));
            return piece;
          }
        };
    try (TcpRelay _ =
            new TcpRelay(slowPort, URI.create(member.clientUrl()).getPort(), () -> trickle);
        RunningAgent agent = machine.startAgent()) {
      Eventually.within(FleetMachine.PATIENCE, agent::log, () -> passedBytes.get() > 400_000);
      assertThat(health("?cluster=slow")).isEqualTo(503);
      Files.delete(file);
      agent.awaitLog("the backup that was under way has been cancelled");
      assertThat(agent.log()).doesNotContain("the backup failed");
    }
  }

  @Test
  void aChangeInAMountedSecretConcernsOnlyItsCluster() throws Exception {
    FleetMachine machine = new FleetMachine(root, "");
    Authority authority = Authority.create(root, "ca");
    Authority.Identity server = authority.issue("server");
    startMembers(List.of("plain"));
    members.put(
        "secure",
        RealEtcd.start(
            FleetMachine.etcd(),
            new ClusterPlan(
                "secure", List.of(ClusterPlan.of(1).members().getFirst().withTlsClients())),
            root.resolve("secure"),
            "--client-cert-auth",
            "--trusted-ca-file=" + authority.certificateFile(),
            "--cert-file=" + server.certificateFile(),
            "--key-file=" + server.keyFile()));
    clients.put(
        "secure",
        EtcdClient.open(
            ClientOptions.of(members.get("secure").clientUrl())
                .withTls(
                    TlsFiles.trusting(authority.certificateFile())
                        .withIdentity(server.certificateFile(), server.keyFile()))));
    Map<String, String> secret = new TreeMap<>();
    secret.put("plain.yaml", endpointsOf("plain"));
    secret.put(
        "secure.yaml", endpointsOf("secure") + "tls: {cacert: ca.crt, cert: a.crt, key: a.key}");
    secret.put("ca.crt", Files.readString(authority.certificateFile()));
    putIdentity(secret, authority.issueExpired("agent"));
    try (RunningAgent agent = machine.startAgent()) {
      assertThat(machine.fireweed("status").requireExit(2).err()).contains("no clusters yet");
      mount(machine.folder(), secret);
      machine.awaitStored(agent, "plain", write("plain"));
      agent.awaitLog("secure: warning: the backup failed");

      putIdentity(secret, authority.issue("agent"));
      mount(machine.folder(), secret);
      machine.awaitStored(agent, "secure", write("secure"));

      secret.put("plain.yaml", "endpoints: [");
      secret.put("new.yaml", "");
      mount(machine.folder(), secret);
      awaitSummary(machine, agent, "3 clusters: 2 with an alarm, 1 covered");
      agent.awaitLog("plain: alarm settings");
      agent.awaitLog("new: alarm settings");
      machine.awaitStored(agent, "plain", write("plain"));
      assertThat(machine.fireweed("status").requireExit(3).out())
          .contains(
              "keeps its old settings",
              "plain.yaml: line 1",
              "is not backed up",
              "new.yaml has no");
      ProgramRun backup = machine.fireweed("backup").requireExit(2);
      assertThat(backup.out()).contains("secure: saved up to");
      assertThat(backup.err()).contains("plain.yaml", "new.yaml");
      String doctor = FleetMachine.commandsOf("The bill").getFirst();
      assertThat(machine.fireweed(doctor).requireExit(3).out()).contains("plain.yaml", "not ready");

      secret.put("plain.yaml", endpointsOf("plain"));
      secret.remove("new.yaml");
      mount(machine.folder(), secret);
      agent.awaitLog("plain: resolved settings");
      agent.awaitLog("new: resolved settings");
      assertThat(machine.fireweed(doctor).requireSuccess().out())
          .contains("2 clusters with usable");

      Path away = Files.move(machine.folder(), root.resolve("away"));
      agent.awaitLog("clusters-dir cannot be read");
      Files.move(away, machine.folder());
      awaitSummary(machine, agent, "2 clusters: 2 covered");
      assertThat(agent.log().lines().filter(line -> line.contains(READ_AGAIN)))
          .singleElement()
          .asString()
          .startsWith("secure: ");
    }
  }

  private static void putIdentity(Map<String, String> secret, Authority.Identity identity)
      throws IOException {
    secret.put("a.crt", Files.readString(identity.certificateFile()));
    secret.put("a.key", Files.readString(identity.keyFile()));
  }

  /// Does what a kubelet does: every file is written anew, and one link switches them all.
  private static void mount(Path folder, Map<String, String> files) throws IOException {
    Path data = Files.createDirectory(folder.resolve(".." + UUID.randomUUID()));
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.writeString(data.resolve(file.getKey()), file.getValue());
    }
    Files.move(
        Files.createSymbolicLink(folder.resolve("..data_tmp"), data.getFileName()),
        folder.resolve("..data"),
        StandardCopyOption.ATOMIC_MOVE);
    for (String name : files.keySet()) {
      if (!Files.isSymbolicLink(folder.resolve(name))) {
        Files.createSymbolicLink(folder.resolve(name), Path.of("..data", name));
      }
    }
    for (Path link : new LocalDisk().list(folder)) {
      if (!Files.exists(link)) {
        Files.delete(link);
      }
    }
  }

  private void startMembers(List<String> names) {
    for (String name : names) {
      launch(name, new ClusterPlan(name, ClusterPlan.of(1).members()), root.resolve(name));
    }
    for (String name : names) {
      members.get(name).awaitReady(FleetMachine.PATIENCE);
      clients.put(name, EtcdClient.open(ClientOptions.of(members.get(name).clientUrl())));
    }
  }

  private void launch(String name, ClusterPlan plan, Path directory) {
    members.put(
        name,
        RealEtcd.launch(
            FleetMachine.etcd(), plan, plan.members().getFirst(), directory, List.of()));
  }

  private void restore(FleetMachine machine, String name) {
    ClusterPlan plan = ClusterPlan.of(1);
    Path target = root.resolve("restored-" + name);
    machine
        .fireweed(
            "restore @latest --cluster %s --members %s --output-dir %s"
                .formatted(name, plan.initialCluster(), target))
        .requireSuccess();
    launch(name, plan, target.resolve("m1"));
  }

  private void add(FleetMachine machine, String name) throws IOException {
    Files.writeString(machine.folder().resolve(name + ".yaml"), endpointsOf(name));
  }

  private String endpointsOf(String name) {
    return "endpoints: " + members.get(name).clientUrl() + "\n";
  }

  private long write(String name) {
    Bytes key = Bytes.ofUtf8(name + "/" + UUID.randomUUID().toString().charAt(0));
    AtomicLong revision = new AtomicLong();
    Eventually.within(
        FleetMachine.PATIENCE,
        () -> "a write to " + name,
        () -> {
          revision.set(clients.get(name).put(key, Bytes.ofUtf8(UUID.randomUUID().toString())));
          return true;
        });
    return revision.get();
  }

  private void tryToWrite(String name) {
    try {
      clients.get(name).put(Bytes.ofUtf8(name + "/" + UUID.randomUUID()), Bytes.ofUtf8(name));
    } catch (Fault hanging) {
      // Whether this write was applied shows in the cluster's last values.
    }
  }

  /// {@return every key with its value, its version and its revisions}
  private static String valuesOf(RealEtcd member) {
    String fields = member.etcdctl("get", "", "--prefix", "-w", "fields").requireSuccess().out();
    return fields.substring(fields.indexOf("\"Key\""));
  }

  private static ProgramRun awaitSummary(FleetMachine machine, RunningAgent agent, String last) {
    String command = FleetMachine.commandsOf("See all clusters").getFirst();
    AtomicReference<ProgramRun> run = new AtomicReference<>();
    Eventually.within(
        FleetMachine.PATIENCE,
        () -> last + "\n" + run + "\n" + agent.log(),
        () -> {
          run.set(machine.fireweed(command));
          return run.get().out().endsWith(last + "\n");
        });
    return run.get();
  }

  private int health(String query) throws IOException {
    HttpURLConnection call =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + port + "/healthz" + query)
                .toURL()
                .openConnection(Proxy.NO_PROXY);
    try {
      return call.getResponseCode();
    } finally {
      call.disconnect();
    }
  }
}
