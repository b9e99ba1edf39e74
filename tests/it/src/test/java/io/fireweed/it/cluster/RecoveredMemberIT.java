package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.InitialCluster;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.peers.PeerUrl;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wal.RestoreRelease;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.host.Progress;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.cluster.Placement;
import io.fireweed.restore.cluster.Proof;
import io.fireweed.restore.cluster.Restore;
import io.fireweed.restore.cluster.RestoreOutcome;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.server.boot.RunningMember;
import io.fireweed.server.config.MemberConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Our member, in this process, on the directories that `fireweed node` writes.
@Tag("cluster")
@Tag("release")
class RecoveredMemberIT {
  private static final Disk DISK = new LocalDisk();

  @TempDir static Path saved;
  private static EtcdPrograms go;

  @TempDir Path work;
  private final ClusterPlan plan = ClusterPlan.of(3);
  private final Map<Integer, RunningMember> running = new HashMap<>();
  private NewCluster founders = founders(1);

  /// Two snapshots of one revision, with other values.
  @BeforeAll
  static void save() {
    go = EtcdPrograms.assume("3.4");
    for (String value : List.of("hello", "other")) {
      try (RealEtcd etcd = RealEtcd.start(go, saved.resolve(value))) {
        etcd.etcdctl("put", "greeting", value).requireSuccess();
        etcd.etcdctl("snapshot", "save", saved.resolve(value + ".db").toString()).requireSuccess();
      }
    }
  }

  @AfterEach
  void end() throws IOException {
    for (RunningMember member : running.values()) {
      member.close();
    }
  }

  @Test
  void aJoinerGetsOnlyWhatCameSinceAndThenBothAreReady() throws Exception {
    build(0, founderId(0), "hello", "m1", "m2");
    open(0);
    awaitPage(0, "/readyz", "(?s)503 .*\\[-]recovery failed: plan p: waiting for \\[m2].*");
    running.remove(0).close();
    open(0);
    ctl(0, "put since then");

    long id = addLearner(0, 1);
    build(1, id, "hello", "m1", "m2");
    Object db = Files.getAttribute(dirs(1).db(), "unix:ino");
    open(1);
    awaitPage(1, "/readyz/recovery", "(?s)503 .*waiting for \\[m2].*");
    ctl(0, "member promote " + Long.toHexString(id));

    for (int n = 0; n < 2; n++) {
      awaitPage(n, "/readyz?verbose", "200 (\\[\\+]\\w+ ok\n){4}ok\n");
      assertThat(RecoveryMark.path(dirs(n))).doesNotExist();
    }
    assertThat(ctl(1, "get a z")).contains("hello", "then");
    assertThat(Files.getAttribute(dirs(1).db(), "unix:ino"))
        .as("the db was not sent")
        .isEqualTo(db);
  }

  @Test
  void bothKindsOfJoinerFollowALeaderThatTheyDoNotKnowButOnlyOnce() throws Exception {
    build(0, founderId(0), "hello", "m1");
    open(0);
    long second = addLearner(0, 1);
    DISK.createDirectories(dirs(1).snapDir());
    WalWriter.create(
            DISK,
            dirs(1).walDir(),
            new WalMetadata(second, founders.id().value()),
            RestoreRelease.V3_4.dialect())
        .close();
    litter(dirs(1));
    open(1);
    ctl(0, "member promote " + Long.toHexString(second));
    ctl(1, "member remove " + Long.toHexString(founderId(0)));
    running.remove(0).close();

    long third = addLearner(1, 2);
    build(2, third, "hello", "m3");
    open(2);
    assertThat(ctl(2, "get greeting --consistency=s")).contains("hello");

    running.remove(2).close();
    DISK.deleteTree(dirs(2).dataDir());
    DISK.deleteTree(dirs(2).walDir());
    build(2, third, "hello", "m3");
    open(2);
    ctl(1, "put one more");
    assertThat(running.get(2).ready())
        .failsWithin(Member.PATIENCE)
        .withThrowableThat()
        .withMessageMatching(".*(already been bootstrapped|is an older copy).*");
  }

  @Test
  void membersThatDifferStayUnreadyUntilTheMarkIsDeleted() throws Exception {
    founders = founders(2);
    build(0, founderId(0), "hello", "m1", "m2");
    build(1, founderId(1), "other", "m1", "m2");
    open(0);
    open(1);
    awaitPage(0, "/readyz", "(?s)503 .*HashKV of m2 at revision 1000 expected.*");
    awaitPage(0, "/readyz?exclude=recovery", "200 ok\n");
    awaitPage(0, "/health", "200 .*");
    Files.delete(RecoveryMark.path(dirs(0)));
    assertThat(page(0, "/readyz/recovery")).isEqualTo("200 ok\n");
  }

  @Test
  void aFoundersCopyIsRefused() throws IOException {
    build(0, founderId(0), "hello", "m1", "m2");
    Files.move(dirs(0).dataDir(), dirs(1).dataDir());
    Files.move(dirs(0).walDir(), dirs(1).walDir());
    assertThatThrownBy(() -> open(1))
        .hasMessageContaining("built for m1")
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal ->
                assertThat(refusal.hint().orElseThrow().text()).contains("fireweed node join"));
  }

  @Test
  void doctorAndSalvagePassOverWhatARecoveryLeaves() throws IOException {
    build(0, founderId(0), "hello", "m1");
    for (String verb : List.of("doctor", "salvage --output=" + work.resolve("out.db"))) {
      ByteArrayOutputStream said = new ByteArrayOutputStream();
      PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
      int code =
          new CommandLine(
                  Fireweed.program(), Dialect.FIREWEED, new Terminal(out, out, false, Map.of()))
              .run(
                  "%s %s --wal-dir %s"
                      .formatted(verb, dirs(0).dataDir(), dirs(0).walDir())
                      .split(" ", -1));
      assertThat(code).as("%s", said).isZero();
      assertThat(said.toString(StandardCharsets.UTF_8))
          .containsPattern("healthy|no acknowledged write is missing")
          .doesNotContain("leftover");
    }
  }

  private NewCluster founders(int count) {
    return NewCluster.of(
        InitialCluster.parse(
            new ClusterPlan("p", plan.members().subList(0, count)).initialCluster()),
        "p");
  }

  private long founderId(int n) {
    return founders.requireMember(place(n).name()).id().value();
  }

  private ClusterPlan.Member place(int n) {
    return plan.members().get(n);
  }

  private MemberDir dirs(int n) {
    return MemberDir.of(work.resolve("data" + n), work.resolve("wal" + n));
  }

  private void build(int n, long id, String value, String... awaited) throws IOException {
    NewMember member =
        new NewMember(
            place(n).name(), List.of(PeerUrl.parse(place(n).peerUrl())), new MemberId(id));
    RestorePlan restore =
        new RestorePlan(
            saved.resolve(value + ".db"),
            founders,
            List.of(new Placement(member, dirs(n))),
            Proof.DIGEST,
            new Bump.To(1000),
            EtcdRelease.V3_7,
            Optional.of(EtcdRelease.V3_7));
    assertThat(new Restore(DISK, Progress.NONE).execute(restore))
        .isInstanceOf(RestoreOutcome.Restored.class);
    new RecoveryMark("p", member.name(), "machine", List.of(awaited)).write(DISK, dirs(n));
    litter(dirs(n));
  }

  /// As where both directories are mount points.
  private static void litter(MemberDir dirs) throws IOException {
    Files.writeString(dirs.dataDir().resolve(".fireweed-node"), "plan p\n");
    for (String name : List.of("before-p", "fireweed-new")) {
      Files.createDirectories(dirs.dataDir().resolve(name + "/member/snap"));
      Files.createDirectories(dirs.walDir().resolve(name));
    }
  }

  /// With the flags of the lost cluster.
  private void open(int n) throws IOException, InterruptedException {
    MemberConfig config =
        MemberConfig.of(
            "--name=" + place(n).name(),
            "--data-dir=" + dirs(n).dataDir(),
            "--wal-dir=" + dirs(n).walDir(),
            "--listen-client-urls=" + place(n).clientUrl(),
            "--advertise-client-urls=" + place(n).clientUrl(),
            "--listen-peer-urls=" + place(n).peerUrl(),
            "--initial-advertise-peer-urls=" + place(n).peerUrl(),
            "--initial-cluster=" + plan.initialCluster(),
            "--initial-cluster-state=new",
            "--strict-reconfig-check=false");
    running.put(n, RunningMember.open(DISK, config));
  }

  private long addLearner(int at, int n) {
    ctl(at, "member add " + place(n).name() + " --learner --peer-urls " + place(n).peerUrl());
    String line =
        ctl(at, "member list")
            .lines()
            .filter(one -> one.contains("unstarted"))
            .findFirst()
            .orElseThrow();
    return Long.parseUnsignedLong(line.substring(0, line.indexOf(',')), 16);
  }

  private String ctl(int n, String words) {
    ProgramRun[] last = new ProgramRun[1];
    Eventually.within(
        Member.PATIENCE,
        () -> String.valueOf(last[0]),
        () -> {
          last[0] =
              go.etcdctl(List.of((words + " --endpoints " + place(n).clientUrl()).split(" ", -1)));
          return last[0].exitCode() == 0 || Cluster.wasDone(words, last[0]);
        });
    return last[0].out();
  }

  private void awaitPage(int n, String path, String pattern) {
    String[] last = {""};
    Eventually.within(
        Member.PATIENCE,
        () -> pattern + " in " + last[0],
        () -> {
          last[0] = page(n, path);
          return last[0].matches(pattern);
        });
  }

  private String page(int n, String path) throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<String> answer =
          http.send(
              HttpRequest.newBuilder(URI.create(place(n).clientUrl() + path))
                  .timeout(Member.PATIENCE)
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() + " " + answer.body();
    }
  }
}
