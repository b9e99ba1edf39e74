package io.fireweed.it.backup;

import static io.fireweed.it.backup.RunningAgent.raising;
import static io.fireweed.it.backup.RunningAgent.stored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.agent.status.AgentAlarm.Kind;
import io.fireweed.agent.status.Coverage;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What an agent stores of Go's etcd, and that it goes on.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class AgentIT {
  private static final io.fireweed.it.cluster.Kind GO = io.fireweed.it.cluster.Kind.GO;

  @TempDir Path folder;

  private Saver saver(Site site) throws IOException {
    Saver saver = new Saver(folder, site.urls());
    saver.backupSettings = ", every: 1h, witness: 2h, tick: 100ms";
    return saver;
  }

  private static List<ObjectName> ticks(Saver saver) throws IOException {
    return saver.current().all(ObjectKind.TICK);
  }

  @Test
  void ticksHoldWhatNoSegmentHasAndGoWhenOneDoes() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site);
      site.client().put("old", "0");
      try (RunningAgent agent = saver.agent().awaitWatching(2)) {
        site.client().grant(7, 4321);
        site.client().call(KVGrpc.getPutMethod(), Ask.put("leased", "1").setLease(7).build());
        agent.await(stored(3));
        Instant between = Instant.now();
        // No watch from the last segment on could give these.
        site.etcdctl("compact " + site.client().put("new", "2"));
        agent.await(stored(4));
        assertThat(saver.current().all(ObjectKind.SEGMENT)).isEmpty();
        assertThat(saver.contents("@latest").pairs()).containsExactly("leased=1", "new=2", "old=0");
        assertThat(saver.restored().leases()).containsKey(7L);
        assertThat(saver.contents("@" + between).revision()).isEqualTo(3);

        assertThat(saver.command().requireSuccess().err()).contains("the agent of this machine");
        assertThat(saver.head().revision()).isEqualTo(4);
        assertThat(ticks(saver)).as("a reader may have listed them").isNotEmpty();
        assertThat(saver.read("save", "").requireSuccess().out()).contains("revision 4, 3 keys");
        assertThat(ticks(saver)).isEmpty();
        assertThat(
                saver
                    .fireweed("status", "-c", saver.configuration())
                    .requireSuccess()
                    .out()
                    .lines())
            .hasSize(7)
            .element(5)
            .asString()
            .contains("never drilled");
        assertThatThrownBy(saver::agent)
            .isInstanceOfSatisfying(
                Fault.class, fault -> assertThat(fault.code()).contains(Code.ALREADY_RUNNING));
        site.client().put("last", "3");
        assertThat(agent.log()).doesNotContain("has ended", "warning");
      }
      assertThat(saver.head().revision()).as("a stop stores all").isEqualTo(5);
      assertThat(saver.current().objects().keySet())
          .noneMatch(name -> name.kind() == ObjectKind.TICK || name.kind() == ObjectKind.HOLE);
      saver.read("verify", "").requireSuccess();
    }
  }

  @Test
  @Tag("release")
  void aCommandForAnotherClusterIsNotAnsweredWithTheAgents() throws IOException {
    try (Site site = new Site(folder, GO, 1);
        Site other = new Site(Files.createDirectory(folder.resolve("other")), GO, 1)) {
      Saver saver = saver(site);
      site.client().put("a", "1");
      other.client().put("b", "1");
      try (RunningAgent _ = saver.agent().awaitWatching(2)) {
        String url = site.urls().getFirst();
        String own = Files.readString(Path.of(saver.configuration()));
        Path copy = Path.of(saver.configuration() + ".copy");

        Files.writeString(copy, own.replace(url, url.replace("127.0.0.1", "localhost")));
        assertThat(saver.fireweed("backup", "-c", copy.toString()).requireSuccess().err())
            .contains("the agent of this machine");
        Files.writeString(copy, own.replace(url, other.urls().getFirst()));
        assertThat(saver.fireweed("backup", "-c", copy.toString()).requireExit(4).err())
            .contains(Code.TWO_CLUSTERS.tag());
        other.member(0).kill();
        saver.fireweed("backup", "-c", copy.toString()).requireExit(6);
      }
    }
  }

  /// A tick does not wait for a member that is slow to tell it, so it may take several.
  @Test
  @Tag("release")
  void ticksHaveTheTimesOfTheirLeases() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site);
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        site.client().grant(7, 4321);
        Map<Long, Long> leases = Map.of();
        for (int revision = 2; revision < 30 && !leases.containsValue(4321L); revision++) {
          site.client().call(KVGrpc.getPutMethod(), Ask.put("leased", "1").setLease(7).build());
          agent.await(stored(revision));
          leases = saver.contents("@latest").leases();
        }
        assertThat(leases).containsEntry(7L, 4321L);
        assertThat(saver.current().all(ObjectKind.SEGMENT)).isEmpty();
      }
    }
  }

  @Test
  void aStandbyFollowsAndARestoreTakesItsDb() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site);
      saver.settings = "standby: {dir: spare}";
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        for (int round = 0; round < 2; round++) {
          long revision = site.client().put("key", "value " + round);
          agent.await(coverage ->
              coverage.standby().filter(kept -> kept.revision() == revision).isPresent());
        }

        assertThat(agent.log())
            .as("the wait for the first backup")
            .doesNotContain("standby failed");
        assertThat(saver.fireweed("status", "-c", saver.configuration()).out())
            .contains("standby   revision 3");
        assertThat(restoreWithBump(saver, "@latest")).contains("the db comes from the standby");
        assertThat(restoreWithBump(saver, "@rev:2")).contains("is not used", "cannot go back");
        assertThat(saver.restore("@latest").requireSuccess().err())
            .contains("is not used", "no earlier revisions");
      }
    }
  }

  private String restoreWithBump(Saver saver, String moment) throws IOException {
    return saver
        .read(
            "restore",
            moment,
            "--members=m=http://127.0.0.1:1",
            "--output-dir=" + folder.resolve(moment.replaceAll("\\W", "")))
        .requireSuccess()
        .err();
  }

  @Test
  @Tag("release")
  void aSilentMemberIsLeftForAnother() throws IOException {
    try (Site site = new Site(folder, GO, 3);
        RunningAgent agent = saver(site).agent()) {
      agent.awaitWatching(1);
      for (int round = 0; round < 3; round++) {
        site.member(round).freeze();
        try (Client client =
            site.member((round + 1) % 3).connect().patientFor(Duration.ofSeconds(2))) {
          List<Long> written = new ArrayList<>();
          Eventually.within(
              Member.PATIENCE, agent::log, () -> written.add(client.put("key", "value")));
          agent.awaitWatching(written.getFirst());
        }
        site.member(round).thaw();
        site.member(round).catchUp();
      }
      assertThat(agent.log()).contains("has ended").containsOnlyOnce("a new history begins");
    }
  }

  @Test
  @Tag("release")
  void aRevisionTooLargeForTheWatchIsStoredByAStep() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site);
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        for (int i = 0; i < 12; i++) {
          site.client().put("k" + i + "x".repeat(1_000_000), "");
        }
        site.etcdctl("del --prefix k");
        agent.awaitWatching(14);
        agent.await(stored(site.client().put("after", "1")));
        assertThat(saver.contents("@latest").pairs()).containsExactly("after=1");
        assertThat(saver.contents("@rev:13").keys()).hasSize(12);
      }
    }
  }

  /// The head is older than the copy, so only the ticks show it.
  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  @Tag("release")
  void aClusterThatLacksWhatTicksHoldBeginsANewHistory(int otherWrites) throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site);
      Path copy = folder.resolve("copy");
      String data = site.member(0).directory().toString();
      try (LoggedProcess killed = saver.agentProcess()) {
        killed.awaitLog("watching");
        site.client().put("both", "1");
        ProgramRun.of(List.of("cp", "-a", data, copy.toString()), Map.of(), Member.PATIENCE)
            .requireSuccess();
        long ticked = site.client().put("lost", "1");
        killed.await(Member.PATIENCE, "a tick", () -> ticks(saver).getLast().to() == ticked);
      }
      String first = saver.current().id();
      site.lose();
      Files.move(copy, Path.of(data));
      site.start();
      IntStream.range(0, otherWrites).forEach(i -> site.client().put("other", "" + i));
      assertThat(saver.command().exitCode()).isEqualTo(3);
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);
      assertThat(saver.read("get", "@latest", "lost", "--history", first).exitCode()).isZero();
    }
  }

  @Test
  @Tag("release")
  void aCompactionBeforeTheWatchEndsLeavesNoHole() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site);
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        site.client().put("a", "1");
        agent.await(stored(site.client().put("a", "2")));
        site.etcdctl("compact --physical 3");
        site.close();
        site.start();
        agent.awaitWatching(site.client().put("a", "3"));
        assertThat(agent.log()).doesNotContain("a new full snapshot");
      }
      assertThat(saver.contents("@rev:2").pairs()).containsExactly("a=1");
    }
  }

  /// The dead writer's claim is of the same cluster id, and beyond the new cluster.
  @Test
  @Tag("release")
  void theClaimOfAnEarlierHistoryStoresNothing() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver one = saver(site);
      Saver two = saver(site);
      two.id = "two";
      try (LoggedProcess first = one.agentProcess();
          RunningAgent second = two.agent().awaitWatching(1)) {
        first.awaitLog("watching");
        IntStream.range(0, 30).forEach(i -> site.client().put("old", "" + i));
        second.await(stored(31));
        first.close();
        site.lose();
        site.start();
        second.awaitLog(Code.CLUSTER_CONTRADICTS_BACKUPS.tag());
        second.await(
            coverage -> coverage.capture().orElseThrow().isWatching() && !stored(2).test(coverage));
        second.await(stored(site.client().put("new", "1")));
        assertThat(two.current().lastRevision()).isEqualTo(2);
      }
    }
  }

  @Test
  @Tag("release")
  void anotherAgentTakesTheTicksOver() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver one = saver(site);
      Saver two = saver(site);
      two.id = "two";
      try (LoggedProcess first = one.agentProcess()) {
        first.awaitLog("watching");
        site.client().put("a", "1");
        first.await(
            Member.PATIENCE,
            "a claim",
            () -> Files.exists(folder.resolve("repo/prod/turns/ticks")));
        try (RunningAgent second = two.agent().awaitWatching(2)) {
          first.close();
          second.await(
              stored(site.client().put("b", "2"))
                  .and(coverage -> coverage.capture().orElseThrow().isTicking()));
          assertThat(two.contents("@latest").pairs()).containsExactly("a=1", "b=2");
        }
      }
    }
  }

  @Test
  @Tag("release")
  void aChangedPasswordIsReadAndAMistakeChangesNothing() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      site.etcdctl("user add root:one");
      site.etcdctl("auth enable");
      Saver saver = saver(site);
      Path password = Files.writeString(folder.resolve("password"), "one");
      saver.clusterSettings = ", user: root, password-file: '" + password + "'";
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        saver.settings = "listen: nowhere";
        Path file = Path.of(saver.configuration());
        agent.awaitLog("alarm settings: " + Code.WRONG_SETTING.tag());
        agent.awaitLog(file + ": line 5: listen");
        site.etcdctl("--user=root:one put a 1");
        saver.settings = "";
        saver.configuration();
        agent.await(stored(2).and(raising()));

        site.member(0)
            .running()
            .programs()
            .etcdctlReading(
                "two\n",
                List.of(
                    "--endpoints=" + site.urls().getFirst(),
                    "--user=root:one",
                    "user",
                    "passwd",
                    "root",
                    "--interactive=false"))
            .requireSuccess();
        Files.writeString(password, "two");
        site.etcdctl("--user=root:two put b 2");
        Eventually.within(Member.PATIENCE, agent::log, () -> saver.command().exitCode() == 0);
        agent.awaitWatching(3);
      }
    }
  }

  @Test
  @Tag("release")
  void aRenewedCertificateIsTakenWithoutARestart() throws IOException {
    Authority authority = Authority.create(folder, "ca");
    Authority.Identity good = authority.issue("root");
    Authority.Identity used = authority.issueExpired("agent");
    try (TlsMember member = new TlsMember(folder, GO, authority)) {
      Saver saver = new Saver(folder, List.of(member.etcd.clientUrl()));
      saver.clusterSettings =
          ", tls: {cacert: '%s', cert: '%s', key: '%s'}"
              .formatted(authority.certificateFile(), used.certificateFile(), used.keyFile());
      try (RunningAgent agent = saver.agent()) {
        agent.awaitLog("the backup");
        assertThat(agent.log()).doesNotContain("watching");
        Files.write(used.certificateFile(), Files.readAllBytes(good.certificateFile()));
        Files.write(used.keyFile(), Files.readAllBytes(good.keyFile()));
        agent.awaitWatching(1);
        member.etcdctl("put a 1");
        agent.await(stored(2));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(io.fireweed.it.cluster.Kind.class)
  @Tag("release")
  void everyReleaseIsFollowedAndProven(io.fireweed.it.cluster.Kind kind) throws IOException {
    try (Site site = new Site(folder, kind, 3)) {
      Saver saver = saver(site);
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        site.client().put("gone", "1");
        site.etcdctl("del gone");
        site.etcdctl("compact " + site.client().put("kept", "2"));
        agent.await(stored(site.client().put("last", "3")));
        assertThat(saver.contents("@latest").pairs()).containsExactly("kept=2", "last=3");
        assertThat(saver.contents("@rev:2").pairs()).containsExactly("gone=1");
        assertThat(saver.read("save", "").requireSuccess().out()).contains("saved and confirmed");
        assertThat(agent.log()).doesNotContain("has ended", "warning");
      }
    }
  }

  @Test
  @Tag("release")
  void aDeletedWorkDirectoryIsMadeAnew() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site);
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        agent.await(stored(site.client().put("a", "1")));
        Files.move(saver.workDir, folder.resolve("deleted"));
        site.client().put("b", "2");
        agent.awaitLog("made anew");
        agent.awaitWatching(site.client().put("c", "3"));
        assertThat(saver.command().requireSuccess().err()).contains("the agent of this machine");
        assertThat(saver.contents("@latest").pairs()).containsExactly("a=1", "b=2", "c=3");
      }
    }
  }

  @Test
  @Tag("release")
  void aCloneWithThisMachinesIdIsNoticedAtTheNextStep() throws IOException {
    try (Site site = new Site(folder, GO, 1);
        Site clone = new Site(Files.createDirectory(folder.resolve("clone")), GO, 1)) {
      Saver saver = saver(site);
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        agent.await(stored(site.client().put("a", "1")).and(raising()));
        saver.command().requireSuccess();
        Saver other = new Saver(folder.resolve("clone"), clone.urls());
        other.location = saver.location;
        clone.client().put("b", "1");
        other.command();
        saver.command();
        agent.awaitLog("a clone of this machine");
        agent.await(coverage -> !coverage.alarms().isEmpty());
      }
    }
  }

  @Test
  @Tag("release")
  void aClusterThatIsDownHoldsUpNoOther() throws IOException {
    try (Site site = new Site(folder, GO, 1);
        ServerSocket mute =
            new ServerSocket(FreePorts.one(), 50, InetAddress.getLoopbackAddress())) {
      Path file =
          Files.writeString(
              folder.resolve("two.yaml"),
              """
              repository: repo
              machine-id: one
              backup: {same-disk: accept, work-dir: work}
              clusters:
                - {name: down, endpoints: 'http://127.0.0.1:%d'}
                - {name: up, endpoints: '%s'}
              """
                  .formatted(mute.getLocalPort(), site.urls().getFirst()));
      try (RunningAgent agent = new RunningAgent(file, Map.of())) {
        agent.await(1, stored(1));
        agent.await(1, stored(site.client().put("a", "1")).and(raising()));
        agent.await(0, raising(Kind.BEHIND, Kind.FAILING));
      }
    }
  }

  @Test
  @Tag("release")
  void signalsReloadAndStop() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site);
      try (LoggedProcess agent = saver.agentProcess()) {
        agent.awaitLog("watching");
        agent.signal("HUP");
        agent.await(
            Member.PATIENCE, "a second watch", () -> agent.log().split("watching", -1).length == 3);
        site.client().put("a", "1");
        agent.terminate();
        assertThat(agent.awaitEnd()).isZero();
        assertThat(agent.log()).contains("stopped; stored up to revision 2");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "listen: 99999",
        "pins: {max: 0}",
        "notify: {webhook: 'secret'}",
        "drill: {etcd: /none}",
        "capture: maybe"
      })
  void badSettingsStopTheStartWithTheirLine(String line) throws IOException {
    Saver saver = new Saver(folder, List.of("http://127.0.0.1:1"));
    saver.settings = line;
    ProgramRun run = saver.fireweed("run", "-c", saver.configuration());
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).contains("fireweed.yaml: line 5: ").doesNotContain("secret");
  }

  @Test
  @Tag("release")
  void aClockThatStepsBackNeitherHidesNorFeignsALag() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site);
      Path place = Path.of(saver.location.replaceFirst("^file:", ""));
      Files.createSymbolicLink(place, Files.createDirectory(folder.resolve("disk")));
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        agent.await(stored(site.client().put("a", "1")));
        agent.setClockAhead(Duration.ofMinutes(-10));
        Instant stepped = Instant.now().minus(Duration.ofMinutes(10));
        agent.await(coverage ->
            coverage.stored().orElseThrow().time().isBefore(stepped.plusSeconds(60))
                && coverage.stored().orElseThrow().time().isAfter(stepped.plusSeconds(2)));
        Files.move(folder.resolve("disk"), folder.resolve("away"));
        site.client().put("b", "2");
        Coverage behind =
            agent.await(coverage ->
                coverage.alarms().stream().anyMatch(alarm -> alarm.kind() == Kind.BEHIND));
        assertThat(behind.capture().orElseThrow().lag())
            .isBetween(Duration.ofSeconds(20), Duration.ofMinutes(5));
        Files.move(folder.resolve("away"), folder.resolve("disk"));
      }
    }
  }
}
