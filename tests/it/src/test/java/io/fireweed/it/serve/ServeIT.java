package io.fireweed.it.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EachRelease;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.LeaseRow;
import io.fireweed.format.schema.MemberId;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/// What Go's `etcdctl` gets from `fireweed serve`, and what that leaves behind.
@Tag("restore")
@Tag("gate")
class ServeIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String LEASE = "430ca1fa8b445a0f";

  /// What the etcd that wrote the snapshot said at revision 12.
  private static final String HASH_AT_12 = "1344467492";

  @TempDir Path folder;

  @BeforeEach
  void copySnapshot() {
    EtcdPrograms.assumeFrom("3.5");
    Fixtures.copyFile("v34-snapshot.db", folder.resolve("backup.db"));
  }

  private static String ask(Serving served, String words) {
    return served.etcdctl("3.5", words).requireSuccess().out();
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void anEarlierRevisionIsReadOnASocketOfItsOwnAndLeavesNothing() throws IOException {
    try (Serving served = Serving.start(folder, "backup.db@rev:12")) {
      assertThat(served.process().log())
          .contains("revision 12, 5 keys, read only", "from revision 6");
      assertThat(ask(served, "get a")).isEqualTo("a\n2\n");
      assertThat(ask(served, "get dir/x --rev=8")).isEqualTo("dir/x\nx1\n");
      assertThat(ask(served, "endpoint hashkv")).contains(HASH_AT_12);
      assertThat(served.etcdctl("3.5", "put a 9").err()).contains("this member is read-only");

      Path socket = Path.of(URI.create(served.endpoint()).getPath());
      assertThat(mode(socket)).isEqualTo("rw-------");
      assertThat(mode(socket.resolveSibling(""))).isEqualTo("rwx------");
      ProcessHandle member = served.member();

      served.process().terminate();
      assertThat(served.process().awaitEnd()).as(served.process()::log).isZero();
      assertThat(member.isAlive()).isFalse();
      assertThat(socket).doesNotExist();
      assertThat(folder.resolve("tmp")).isEmptyDirectory();
      assertThat(folder.resolve("backup.db")).hasBinaryContent(Fixtures.bytes("v34-snapshot.db"));
    }
  }

  @Tag("release")
  @ParameterizedTest
  @EachRelease
  void everyWriteIsRefusedAndThePastCanBeWatchedAndSaved(String release) throws IOException {
    EtcdPrograms go = EtcdPrograms.assume(release);
    try (Serving served = Serving.start(folder, "backup.db@rev:12")) {
      assertThat(tcpSockets(served.member())).isEmpty();
      for (String write :
          List.of(
              "put a 9",
              "del a",
              "lease grant 5",
              "lease revoke " + LEASE,
              "compaction 10",
              "defrag",
              "user add root:secret",
              "role add r",
              "auth enable",
              "auth disable",
              "member add m2 --peer-urls=http://127.0.0.1:" + FreePorts.one(),
              "member remove 1",
              "lock l true",
              "elect e me")) {
        ProgramRun run = served.etcdctl(release, write);
        assertThat(run.exitCode()).as("%s", run).isNotZero();
        assertThat(run.err()).as("%s", run).contains("this member is read-only");
      }
      assertThat(served.etcdctlReading(release, "\nput a 9\n\n\n", "txn").err())
          .contains("read-only");
      assertThat(served.etcdctlReading(release, "\nget a\n\n\n", "txn").out()).contains("SUCCESS");

      List<String> watch = new ArrayList<>(List.of(go.etcdctl().toString()));
      watch.addAll(served.arguments("watch b --rev=7"));
      try (LoggedProcess watcher = LoggedProcess.start(watch, folder.resolve("watch.log"))) {
        watcher.awaitLog("DELETE\nb\n\nPUT\nb\nagain\nDELETE\nb\n");
      }

      served.etcdctl(release, "snapshot save " + folder.resolve("saved.db")).requireSuccess();
    }
    ClusterPlan plan = ClusterPlan.of(1);
    go.offlineTool(
            List.of(
                "snapshot",
                "restore",
                folder.resolve("saved.db").toString(),
                "--name=m1",
                "--data-dir=" + folder.resolve("m1"),
                "--initial-cluster=" + plan.initialCluster(),
                "--initial-advertise-peer-urls=" + plan.members().getFirst().peerUrl()))
        .requireSuccess();
    try (RealEtcd back = RealEtcd.start(go, plan, folder.resolve("m1"))) {
      assertThat(back.etcdctl("endpoint", "hashkv").out()).contains(HASH_AT_12);
    }
  }

  /// {@return the lines of the kernel's tables for the TCP sockets of a process}
  private static List<String> tcpSockets(ProcessHandle process) throws IOException {
    Path proc = Path.of("/proc", Long.toString(process.pid()));
    Assumptions.assumeTrue(Files.isDirectory(proc), "no /proc");
    Set<String> own = new HashSet<>();
    try (Stream<Path> descriptors = Files.list(proc.resolve("fd"))) {
      for (Path descriptor : descriptors.toList()) {
        try {
          own.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException closed) {
          // Then it was no port.
        }
      }
    }
    List<String> lines = new ArrayList<>();
    for (Path table : List.of(proc.resolve("net/tcp"), proc.resolve("net/tcp6"))) {
      lines.addAll(Files.exists(table) ? Files.readAllLines(table) : List.of());
    }
    lines.removeIf(line -> !own.contains("socket:[" + line.strip().split(" +", -1)[9] + "]"));
    return lines;
  }

  /// The scratch copy starts later, so when its lease has ended, the other's would have.
  @Tag("release")
  @Test
  void aLeaseEndsOnlyInAScratchCopyAndNoAlarmStopsItsWrites() throws IOException {
    byte[] snapshot = Fixtures.bytes("v34-snapshot.db");
    Path file = Files.write(folder.resolve("db"), Arrays.copyOf(snapshot, snapshot.length - 32));
    try (Db db = Db.open(new LocalDisk(), file, DbOptions.existing());
        WriteTx tx = db.begin()) {
      LeaseRow brief = new LeaseRow(Long.parseLong(LEASE, 16), 2, 0);
      tx.requireBucket(EtcdBucket.LEASE.bytes()).put(brief.key(), brief.value());
      AlarmRow full = new AlarmRow(new MemberId(1), AlarmRow.Type.NOSPACE);
      tx.requireBucket(EtcdBucket.ALARM.bytes()).put(full.key(), full.value());
      tx.commit();
    }
    try (Serving frozen = Serving.start(folder, "db");
        Serving scratch = Serving.start(folder, "db", "--scratch")) {
      assertThat(scratch.process().log()).contains("alarm NOSPACE of member 1 removed");
      assertThat(ask(scratch, "put new 1")).isEqualTo("OK\n");
      Eventually.within(
          PATIENCE, () -> "the lease ends", () -> ask(scratch, "get leased").isEmpty());

      assertThat(ask(frozen, "get leased")).isEqualTo("leased\nlv\n");
      assertThat(ask(frozen, "get new")).isEmpty();
    }
  }

  @Tag("release")
  @Test
  void nobodyNeedsThePasswordsOfThePoint() throws IOException {
    Fixtures.copyFile("v35-auth/db", folder.resolve("db"));
    try (Serving served = Serving.start(folder, "db")) {
      assertThat(served.process().log()).contains("authentication enabled", "alarm CORRUPT");
      assertThat(ask(served, "get foo --rev=2")).isEqualTo("foo\nbar\n");
      assertThat(ask(served, "user list --user=root:forgotten")).isEqualTo("nopw\nroot\nu1\n");
    }
  }

  @Tag("release")
  @Test
  void aPortSaysWhoCanReadAndLetsNoWebPageIn() throws Exception {
    String listen = "--listen=127.0.0.1:" + FreePorts.one();
    try (Serving served = Serving.start(folder, "backup.db", listen, "-w", "json");
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertThat(served.process().log())
          .contains("every user of this machine can read", "\"audience\":\"machine\"")
          .contains("\"revision\":14,\"first_revision\":6,\"keys\":4,\"writable\":false");
      assertThat(ask(served, "get a")).isEqualTo("a\n3\n");
      assertThat(tcpSockets(served.member())).filteredOn(line -> line.contains(" 0A ")).hasSize(1);

      HttpResponse<String> answer =
          http.send(
              HttpRequest.newBuilder(URI.create(served.endpoint() + "/v3/kv/put"))
                  .header("Origin", "http://page.invalid")
                  .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertThat(answer.body()).contains("read-only");
      assertThat(answer.headers().firstValue("Access-Control-Allow-Origin")).isEmpty();
    }
  }

  @Tag("release")
  @Test
  void afterAKillNoMemberRunsAndTheNextRunCleansUp() throws IOException {
    try (Serving killed = Serving.start(folder, "backup.db", "--scratch", "--listen=unix:past")) {
      ask(killed, "put a 9");
      ProcessHandle member = killed.member();
      killed.process().signal("KILL");
      Eventually.within(PATIENCE, () -> "the member ends", () -> member.info().command().isEmpty());
      assertThat(folder.resolve("tmp")).isNotEmptyDirectory();
    }
    try (Serving next = Serving.start(folder, "backup.db", "--listen=unix:past")) {
      assertThat(ask(next, "get a")).isEqualTo("a\n3\n");
      assertThat(mode(folder.resolve("past"))).isEqualTo("rw-------");

      // A terminal sends it to both.
      ProgramRun.of(
              List.of("kill", "-INT", "" + next.member().pid(), "" + next.process().pid()),
              Map.of(),
              PATIENCE)
          .requireSuccess();
      assertThat(next.process().awaitEnd()).as(next.process()::log).isZero();
    }
    assertThat(folder.resolve("tmp")).isEmptyDirectory();
    assertThat(Files.isSymbolicLink(folder.resolve("past"))).isFalse();
  }

  /// Its `TMPDIR` can hold no socket.
  @Tag("release")
  @Test
  void aMemberThatEndsByItselfIsTold() throws IOException {
    Path odd = Files.createDirectory(folder.resolve("a, b " + "x".repeat(100)));
    try (Serving served = Serving.start(odd, "../backup.db")) {
      served.member().destroyForcibly();
      assertThat(served.process().awaitEnd()).isEqualTo(6);
      assertThat(served.process().log()).contains("ended with exit code 137");
    }
    assertThat(odd.resolve("tmp")).isEmptyDirectory();
  }
}
