package io.fireweed.it.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.api.error.EtcdError;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.served.Subject;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The member as a process: ready, used by Go's `etcdctl`, ended by signals, started again.
@Tag("server")
@Tag("gate")
class MemberProcessIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path folder;

  private final ClusterPlan.Member plan = ClusterPlan.of(1).members().getFirst();

  @ParameterizedTest
  @CsvSource({"TERM, 143, terminated", "INT, 130, interrupt"})
  @Tag("release")
  void aSignalEndsItInGoodOrderWithTheSignalsOwnStatus(String signal, int status, String words)
      throws Exception {
    try (LoggedProcess etcd = member(Map.of())) {
      etcd.awaitLog(EtcdCommands.READY);
      etcdctl("put", "a", "b");
      etcd.signal(signal);
      assertThat(etcd.awaitEnd()).as(etcd.log()).isEqualTo(status);
      assertThat(etcd.log())
          .contains("received signal; shutting down", "\"signal\":\"" + words + "\"")
          .contains("closed etcd server");
    }
    try (LoggedProcess etcd = member(Map.of())) {
      etcd.awaitLog(EtcdCommands.READY);
      assertThat(etcdctl("get", "a", "--print-value-only").out()).isEqualTo("b\n");
    }
  }

  @Test
  @Tag("release")
  void sigintEndsWhatAScriptHasStartedInTheBackground() throws Exception {
    try (LoggedProcess etcd = EtcdCommands.inBackground(folder, flags())) {
      etcd.awaitLog(EtcdCommands.READY);
      etcd.signal("INT");
      assertThat(etcd.awaitEnd()).as(etcd.log()).isEqualTo(130);
      assertThat(etcd.log()).contains("closed etcd server");
    }
  }

  /// Operators tell by the words which of the two ports somebody cannot reach, and who may look in.
  @Test
  @Tag("release")
  void theLogTellsOfRefusedPeersAndOfADirectoryOpenToOthers() throws Exception {
    Path data = Files.createDirectory(folder.resolve("data"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
    String[] flags = flags();
    for (int i = 0; i < flags.length; i++) {
      flags[i] = flags[i].replace(plan.peerUrl(), plan.peerUrl().replace("http:", "https:"));
    }
    flags = Stream.concat(Stream.of(flags), Stream.of("--peer-auto-tls")).toArray(String[]::new);
    try (LoggedProcess etcd = EtcdCommands.ours(folder, Map.of(), flags)) {
      etcd.awaitLog(EtcdCommands.READY);
      assertThat(etcd.log()).contains("check file permission", "rwxr-xr-x");
      URI peer = URI.create(plan.peerUrl());
      try (Socket plain = new Socket("127.0.0.1", peer.getPort())) {
        plain.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        Eventually.within(
            LIMIT,
            etcd::log,
            () -> etcd.log().contains("\"msg\":\"rejected connection on peer endpoint\""));
      }
    }
  }

  @Test
  @Tag("release")
  void whatCallsNeedIsLoadedBeforeTheFirstClientComes() throws Exception {
    try (LoggedProcess etcd =
        member(Map.of("_JAVA_OPTIONS", "-Xlog:class+load:file=classes::filecount=0"))) {
      etcd.awaitLog(EtcdCommands.READY);
      assertThat(Files.readAllLines(folder.resolve("classes")))
          .anyMatch(line -> line.contains(" io.grpc.netty.NettyServerHandler "))
          .anyMatch(line -> line.contains(" io.netty.handler.codec.http.HttpServerCodec "));
      assertThat(etcdctl("get", "", "--prefix", "-w", "json").out()).contains("\"revision\":1,");
    }
  }

  /// By flag, by variable and from inside; and where the first release put it.
  @Test
  @Tag("release")
  void aDirectoryWhoseNameIsNoUtf8IsFound() throws Exception {
    String[] flags =
        Stream.of(flags()).filter(f -> !f.startsWith("--data-dir")).toArray(String[]::new);
    List<String> lines =
        List.of(
            "exec \"$@\" --data-dir $q/d",
            "export ETCD_DATA_DIR=$q/d; exec \"$@\"",
            "cd $q && exec \"$@\" --data-dir d",
            "mv $q $(printf 'q\\357\\277\\275') && exec \"$@\" --data-dir $q/d");
    for (int life = 0; life < lines.size(); life++) {
      String line = "q=$(printf 'q\\344'); " + lines.get(life);
      try (LoggedProcess etcd = EtcdCommands.byShell(folder, line, flags)) {
        etcd.awaitLog(EtcdCommands.READY);
        assertThat(etcdctl("put", "a", "b", "-w", "json").out())
            .contains("\"revision\":" + (life + 2));
        etcd.signal("TERM");
        etcd.awaitEnd();
      }
    }
  }

  @Test
  @Tag("release")
  void logAndMetricsTellWhatOperatorsToolsLookFor() throws Exception {
    String line = "exec \"$@\" --quota-backend-bytes=-1 --bootstrap-defrag-threshold-megabytes=9";
    try (LoggedProcess etcd = EtcdCommands.byShell(folder, line, flags())) {
      etcd.awaitLog(EtcdCommands.READY);
      etcdctl("defrag");
      assertThat(etcd.log()).contains("Skipping defragmentation", "finished defragmenting");
      try (InputStream page = URI.create(plan.clientUrl() + "/metrics").toURL().openStream()) {
        assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
            .contains(
                "etcd_server_quota_backend_bytes -1",
                "etcd_network_known_peers{",
                "etcd_debugging_server_watch_send_loop_",
                "etcd_debugging_store_",
                "promhttp_");
      }
      List<String> status = List.of("--endpoints=" + plan.clientUrl(), "endpoint", "status");
      assertThat(Subject.OURS.programs().etcdctl(status).requireSuccess().out()).contains(", -1");
    }
  }

  @Test
  @Tag("release")
  void aHostWithoutANetworkCardCausesNoWarningOfALibrary() throws Exception {
    List<String> probe = List.of("sh", "-c", "unshare --net true");
    assumeTrue(ProgramRun.of(probe, Map.of(), LIMIT).exitCode() == 0, "needs a network namespace");
    assumeTrue(OwnJvm.command().contains("-XX:-UsePerfData"), "needs the launcher's options");
    String line =
        "exec unshare --net \"$@\" --listen-client-urls unix://c:1 --listen-peer-urls unix://p:1";
    try (LoggedProcess etcd = EtcdCommands.byShell(folder, line, flags())) {
      etcd.awaitLog(EtcdCommands.READY);
      assertThat(etcd.log()).doesNotContain("hardware address");
    }
  }

  @Test
  void aDirectoryOfTheFirstReleaseOpensWhole() throws Exception {
    Files.move(
        CrashedCluster.unpack("first-release", folder).resolve("m1"), folder.resolve("data"));
    try (LoggedProcess etcd = member(Map.of())) {
      etcd.awaitLog(EtcdCommands.READY);
      assertThat(etcdctl("get", "/registry/", "--prefix", "--print-value-only").out().lines())
          .containsExactly("1", "2", "3", "4", "5", "6");
    }
  }

  @Test
  @Tag("release")
  void etcdctlNamesTheReasonOfAFailure() throws Exception {
    String secure = plan.clientUrl().replace("http:", "https:");
    String line = "exec \"$@\" --auto-tls --listen-client-urls " + secure;
    try (LoggedProcess etcd = EtcdCommands.byShell(folder, line, flags())) {
      etcd.awaitLog(EtcdCommands.READY);
      EtcdPrograms ours = Subject.OURS.programs();
      String at = "--endpoints=" + secure;
      assertThat(ours.etcdctl(List.of(at, "snapshot", "save", folder + "/s.db")).err())
          .contains("certif");
      assertThat(
              ours.etcdctl(
                      List.of(
                          at,
                          "--insecure-skip-tls-verify",
                          "get",
                          "k",
                          "--stream",
                          "--order=DESCEND"))
                  .err())
          .contains(EtcdError.RANGE_STREAM_SORT.text());
    }
  }

  @Test
  @Tag("release")
  void whatWasAcknowledgedOutlivesAKill() throws Exception {
    try (LoggedProcess etcd = member(Map.of())) {
      etcd.awaitLog(EtcdCommands.READY);
      etcdctl("put", "a", "b");
      etcd.signal("KILL");
      etcd.awaitEnd();
    }
    try (LoggedProcess etcd = member(Map.of())) {
      etcd.awaitLog(EtcdCommands.READY);
      assertThat(etcdctl("get", "a", "--print-value-only").out()).isEqualTo("b\n");
    }
  }

  @Test
  @Tag("release")
  void everyLineOfTheLogHasEtcdsKeysFirst() throws Exception {
    try (LoggedProcess etcd = member(Map.of("ETCD_VERIFY", "all"))) {
      etcd.awaitLog(EtcdCommands.READY);
      assertThat(etcd.log().lines())
          .allMatch(line ->
              line.matches(
                  "\\{\"level\":\"[a-z]+\",\"ts\":\"[^\"]+\",\"caller\":\"[^\"]+\",\"msg\":\".*}"));
    }
  }

  /// Operators and etcd's own tests look for these.
  @Test
  @Tag("release")
  void theLogTellsHowItCameUpInEtcdsWords() throws Exception {
    for (String first : List.of("starting local member", "restarting local member")) {
      try (LoggedProcess etcd = member(Map.of())) {
        etcd.awaitLog(EtcdCommands.READY);
        etcd.signal("KILL");
        etcd.awaitEnd();
        assertThat(etcd.log())
            .contains(
                "starting an etcd server",
                "opened backend db",
                "\"" + first + "\"",
                "became leader at term",
                "published local member to cluster through raft",
                "serving client traffic insecurely; this is strongly discouraged!");
      }
    }
  }

  @Test
  @Tag("release")
  void aPortThatIsTakenIsNamedAndEndsIt() throws Exception {
    URI client = URI.create(plan.clientUrl());
    try (ServerSocket taken =
            new ServerSocket(client.getPort(), 1, InetAddress.getLoopbackAddress());
        LoggedProcess etcd = member(Map.of())) {
      assertThat(etcd.awaitEnd()).isEqualTo(1);
      assertThat(etcd.log())
          .contains(
              "listen tcp 127.0.0.1:%d: bind: address already in use".formatted(client.getPort()));
      assertThat(folder.resolve("data")).doesNotExist();
    }
  }

  /// The other end is Python's, so that one implementation does not confirm itself.
  @Test
  @Tag("release")
  void theServiceManagerIsToldWhenItIsReadyAndWhenItStops() throws Exception {
    Path python = Path.of("/usr/bin/python3");
    assumeTrue(Files.isExecutable(python), "python3 is not installed");
    Path socket = folder.resolve("notify");
    Path told = folder.resolve("told");
    String script =
        """
        import socket, sys
        s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        s.bind(sys.argv[1])
        s.settimeout(90)
        for i in range(2):
            print(s.recv(100).decode(), flush=True)
        """;
    Process manager =
        new ProcessBuilder(python.toString(), "-c", script, socket.toString())
            .redirectOutput(told.toFile())
            .start();
    try {
      io.fireweed.fixtures.Eventually.within(
          LIMIT, () -> "the socket is there", () -> Files.exists(socket));
      try (LoggedProcess etcd = member(Map.of("NOTIFY_SOCKET", socket.toString()))) {
        // Clients are served a moment before the manager is told.
        io.fireweed.fixtures.Eventually.within(
            LIMIT, etcd::log, () -> etcd.log().contains("successfully notified init daemon"));
        etcd.signal("TERM");
        etcd.awaitEnd();
      }
      assertThat(manager.waitFor()).isZero();
      assertThat(Files.readString(told)).isEqualTo("READY=1\nSTOPPING=1\n");
    } finally {
      manager.destroyForcibly();
    }
  }

  /// What etcd's own end-to-end tests pass: both forms of a value, repeated flags, odd names.
  @Test
  @Tag("release")
  void theFlagsOfEtcdsOwnTestsAreTaken() throws Exception {
    try (LoggedProcess etcd =
        EtcdCommands.ours(
            folder,
            Map.of("ETCD_VERIFY", "all", "ETCD_UNSUPPORTED_ARCH", "amd64"),
            "--name=Test a/b-0",
            "--listen-client-urls=http://localhost:1",
            "--listen-client-urls",
            plan.clientUrl(),
            "--advertise-client-urls",
            plan.clientUrl(),
            "--listen-peer-urls=" + plan.peerUrl(),
            "--initial-advertise-peer-urls=" + plan.peerUrl(),
            "--initial-cluster-token=new",
            "--data-dir",
            folder.resolve("Test a").toString(),
            "--snapshot-count=10000",
            "--initial-cluster=Test a/b-0=" + plan.peerUrl(),
            "--initial-cluster-state=new",
            "--strict-reconfig-check=false",
            "--quota-backend-bytes=0",
            "--experimental-initial-corrupt-check=true",
            "--experimental-corrupt-check-time=1h",
            "--feature-gates=CompactHashCheck=true")) {
      etcd.awaitLog(EtcdCommands.READY);
      assertThat(etcdctl("put", "a", "b").out()).isEqualTo("OK\n");
    }
  }

  private LoggedProcess member(Map<String, String> environment) throws Exception {
    return EtcdCommands.ours(folder, environment, flags());
  }

  private String[] flags() {
    return new String[] {
      "--name=" + plan.name(),
      "--data-dir=data",
      "--listen-client-urls=" + plan.clientUrl(),
      "--advertise-client-urls=" + plan.clientUrl(),
      "--listen-peer-urls=" + plan.peerUrl(),
      "--initial-advertise-peer-urls=" + plan.peerUrl(),
    };
  }

  private ProgramRun etcdctl(String... words) {
    EtcdPrograms programs = EtcdPrograms.assumeAny().getFirst();
    List<String> arguments = new java.util.ArrayList<>(List.of("--endpoints=" + plan.clientUrl()));
    arguments.addAll(List.of(words));
    return programs.etcdctl(arguments).requireSuccess();
  }
}
