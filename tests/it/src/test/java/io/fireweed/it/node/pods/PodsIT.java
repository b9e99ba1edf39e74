package io.fireweed.it.node.pods;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.RangeQuery;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EarlierRelease;
import io.fireweed.fixtures.EtcdCluster;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.Page;
import io.fireweed.recovery.control.StartPermit;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The life of a StatefulSet with authentication and encrypted backups. The operator types the
/// commands that the alarms print, and after each step the cluster must have all acknowledged
/// writes.
@Tag("chart")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class PodsIT {
  @TempDir Path folder;

  private final Set<Bytes> acknowledged = new HashSet<>();
  private final List<LoopbackRelease> releases = new ArrayList<>();
  private Path repository;
  private Path kit;
  private LoopbackRelease release;

  @BeforeEach
  void makeKeys() throws IOException {
    Assumptions.assumeTrue(
        Stream.of(System.getenv("PATH").split(":"))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, "busybox"))),
        "busybox is not installed");
    repository = folder.resolve("bucket");
    kit = folder.resolve("kit.txt");
    PrintStream ignored =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    assertThat(
            new CommandLine(
                    Fireweed.program(),
                    Dialect.FIREWEED,
                    new Terminal(ignored, ignored, false, Map.of()))
                .run("init", repository.toString(), "--encrypt", "--output", kit.toString()))
        .isZero();
    release = newRelease("first");
  }

  @AfterEach
  void uninstall() {
    releases.forEach(LoopbackRelease::close);
  }

  @Test
  void podsRestartRejoinGrowAndShrinkByThemselves() throws Exception {
    install(3);
    try (EtcdClient guest = EtcdClient.open(release.client().withoutLogin())) {
      assertThatThrownBy(() -> guest.put(Bytes.ofUtf8("guest"), Bytes.EMPTY))
          .isInstanceOf(RefusedException.class);
    }
    for (LoopbackPod pod : release.pods().reversed()) {
      release.stop(List.of(pod));
      pod.start();
      verify("restart of " + pod.name);
    }
    release.loseVolumes(List.of(release.pod(0)));
    verify("the first pod's volume lost");
    release.scale(5);
    verify("grown");
    release.awaitNoAlarm();
    release.pod(0).exec("doctor").requireSuccess();

    release.scale(3);
    for (int left = 5; left > 3; left--) {
      String removal = release.pod(0).awaitAlarm(Code.WRONG_MEMBERS, "has no pod").getFirst();
      String login =
          " --user root:"
              + LoopbackRelease.ROOT.password()
              + " --endpoints "
              + release.pod(0).clientUrl;
      release.await(
          removal,
          () -> release.etcd.etcdctl(List.of((removal + login).split(" "))).exitCode() == 0);
      release.await(
          "the next member", () -> !release.pod(0).exec("status").out().contains(removal));
    }
    verify("shrunk");
    release.awaitNoAlarm();
    release.scale(5);
    verify("grown onto the old volumes");
  }

  @Test
  void oneCommandRecoversALostQuorum() throws Exception {
    install(3);
    release.loseVolumes(release.pods().subList(1, 3));
    Files.copy(kit, release.identity);
    // This lacks --lost, and waits until the right command takes over.
    FutureTask<ProgramRun> mistaken =
        new FutureTask<>(() -> release.pod(0).exec("node recover --timeout 4m"));
    String printed =
        release.pod(0).awaitAlarm(Code.RECOVERY_NEEDED, "--lost etcd-1,etcd-2").getFirst();
    Thread.startVirtualThread(mistaken);
    release.await(
        "an open plan", () -> release.pod(1).log().contains("whose volume lacks that member"));
    release.pod(0).exec(printed + " --timeout 4m").requireSuccess();
    assertThat(mistaken.get().out()).contains("has taken over");
    verify("two volumes lost");

    release.pod(0).exec("backup").requireSuccess();
    release.loseVolumes(release.pods());
    recoverAsPrinted(release.pod(1), "--lost etcd-0,etcd-1,etcd-2");
    Bytes leased = Bytes.ofUtf8("leased for a month");
    release.awaitReady();
    try (EtcdClient client = EtcdClient.open(release.client())) {
      client.put(leased, Bytes.EMPTY, client.grantLease(0, Duration.ofDays(30)));
      acknowledged.add(leased);
    }
    long revision = verify("all volumes lost");

    try (EtcdClient client = EtcdClient.open(release.client())) {
      client.put(leased, Bytes.ofUtf8("overwritten"));
    }
    verify("a mistake");
    release.pod(0).exec("backup").requireSuccess();
    release.pod(0).exec("recover --at rev:" + revision).requireSuccess();
    release.pod(2).exec("node stop").requireSuccess();
    release.pod(1).exec("node stop").requireSuccess();
    assertThat(
            release
                .pod(0)
                .awaitAlarm(Code.RECOVERY_NEEDED, "goes back to revision " + revision)
                .getFirst())
        .startsWith("recover cancel");
    assertThat(release.pod(0).exec("node status").out()).doesNotContain(" reported ", " down ");
    release.pod(0).exec("node stop").requireSuccess();
    release.pod(0).exec("node recover --timeout 4m").requireSuccess();
    acknowledged.remove(Bytes.ofUtf8("a mistake"));
    verify("gone back in time");
    release.awaitNoAlarm();
  }

  /// The pods are replaced in the order of a StatefulSet's update.
  @Test
  void podsOfTheLastReleaseAreUpgradedWithoutAGapInTheBackups() throws Exception {
    EarlierRelease last = EarlierRelease.assume(EarlierRelease.LAST);
    new LocalDisk().deleteTree(repository);
    Files.delete(kit);
    ProgramRun.of(
            Stream.of(last.launcher(), "init", repository, "--encrypt", "--output", kit)
                .map(Object::toString)
                .toList(),
            EarlierRelease.AS_BUILT,
            LoopbackRelease.PATIENCE)
        .requireSuccess();
    release = newRelease("earlier");
    release.image = Optional.of(last);
    release.scale(3);
    long before = writeAndAwaitBackup("before");

    release.image = Optional.empty();
    for (LoopbackPod pod : release.pods().reversed()) {
      release.stop(List.of(pod));
      pod.start();
      long _ = writeAndAwaitBackup("upgraded-" + pod.name);
    }
    release.awaitNoAlarm();
    assertThat(release.pod(0).exec("points").requireSuccess().out())
        .contains("etcd-0", "etcd-1", "etcd-2")
        .doesNotContainPattern("(?m)^(hole|history|conflict) ");

    Files.copy(kit, release.identity);
    release.loseVolumes(release.pods());
    recoverAsPrinted(release.pod(0), "--lost etcd-0,etcd-1,etcd-2");
    verify("recovered");
    release.pod(0).exec("get @rev:" + before + " before").requireSuccess();
  }

  /// {@return the revision of the write}
  private long writeAndAwaitBackup(String key) throws InterruptedException {
    long revision = verify(key);
    String lookUp = "get @rev:%d %s --identity %s".formatted(revision, key, kit);
    release.await("a backup of " + key, () -> release.pod(0).exec(lookUp).exitCode() == 0);
    return revision;
  }

  @Test
  @Tag("soak")
  void aLostVolumeDoesNotCarryOutAPlanThatWasGivenUp() throws Exception {
    install(3);
    Files.copy(kit, release.identity);
    long revision = verify("good");
    release.pod(0).exec("backup").requireSuccess();
    release.pod(0).exec("recover --at rev:" + revision).requireSuccess();
    verify("an order");
    release.pod(0).exec("backup").requireSuccess();
    release.loseVolumes(release.pods().subList(1, 3));
    String recover = "node recover --lost etcd-1,etcd-2 --timeout 4m";
    release.pod(0).awaitAlarm(Code.RECOVERY_NEEDED, "--lost etcd-1,etcd-2");

    ProgramRun running = release.pod(0).exec(recover);
    assertThat(running.exitCode()).isEqualTo(4);
    assertThat(running.out()).contains("etcd-0 was not stopped", "recover cancel", "--plan");

    // The other pods follow now, and their reports show the outage.
    release.pod(0).exec("node stop").requireSuccess();
    ProgramRun stopped = release.pod(0).exec(recover);
    assertThat(stopped.exitCode()).isEqualTo(4);
    assertThat(stopped.out()).contains("the data of etcd-2 is lost");

    release.pod(0).exec("recover cancel").requireSuccess();
    release.pod(0).exec(recover).requireSuccess();
    verify("recovered to the newest point");
  }

  @Test
  void intactMembersNeedNeitherFireweedNorTheRepository() throws Exception {
    install(3);
    release.stop(release.pods());

    release.pods().forEach(LoopbackPod::startScript);
    verify("restarted without Fireweed");
    String reachable = release.repositorySettings;
    release.repositorySettings =
        reachable.replace(
                repository.toString(),
                "s3://away/etcd?endpoint=http://127.0.0.1:" + FreePorts.one())
            + "environment: {AWS_ACCESS_KEY_ID: a, AWS_SECRET_ACCESS_KEY: b, AWS_REGION: us-east-1}\n";
    release.scale(3);

    LoopbackPod last = release.pod(2);
    last.exec("node stop").requireSuccess();
    release.stop(List.of(last));
    last.start();
    last.exec(last.awaitAlarm(Code.MEMBER_STOPPED, "by an operator").getFirst()).requireSuccess();
    verify("stopped and started without the repository");

    release.stop(List.of(last));
    Files.copy(
        release.pod(1).data.resolve(".fireweed-permit"),
        last.data.resolve(".fireweed-permit"),
        StandardCopyOption.REPLACE_EXISTING);
    last.startScript();
    last.awaitScriptLog("the permit is not for this data directory");
    last.start();
    verify("a wrong permit replaced");

    release.loseVolumes(List.of(last));
    last.awaitAlarm(Code.STORAGE_UNREACHABLE, "without the repository");
    assertThat(last.data.resolve("member")).doesNotExist();
    release.repositorySettings = reachable;
    release.scale(3);
    verify("the repository is back");
  }

  @Test
  void aPodThatWasLeftOutJoinsAndReportsTheWritesThatOnlyItHad() throws Exception {
    install(3);
    release.pod(0).exec("backup").requireSuccess();
    release.stop(release.pods());
    release.pods().subList(1, 3).forEach(LoopbackPod::startScript);
    release.await("a quorum without backups", release.pod(2)::isReady);
    try (EtcdClient client =
        EtcdClient.open(
            ClientOptions.of(release.pod(2).clientUrl).withLogin(LoopbackRelease.ROOT))) {
      client.put(Bytes.ofUtf8("never saved"), Bytes.EMPTY);
    }
    release.stop(release.pods());
    release.loseVolumes(List.of(release.pod(1)));
    release.pod(0).start();
    Files.copy(kit, release.identity);
    release
        .pod(0)
        .exec("node recover --timeout 4m --lost etcd-1 --lost etcd-2 --without etcd-2")
        .requireSuccess();
    release.await(
        "a diagnosis that counts the members",
        () ->
            release.pod(0).exec("doctor").out().contains("missed: the cluster has 2 of 3 members"));
    release.pod(2).start();
    verify("the old volume is back");
    Files.delete(Path.of(release.pod(2).awaitAlarm(Code.WRITES_MISSING, "left out").getFirst()));
    release.awaitNoAlarm();
  }

  @Test
  void aVolumeWithWritesOfAnotherClusterWaitsForAnOperator() throws Exception {
    install(3);
    LoopbackPod last = release.pod(2);
    release.stop(release.pods());
    last.deleteVolume();
    StartPermit permit =
        new StartPermit(new LocalDisk(), MemberDir.of(Files.createDirectories(last.data)));
    permit.grantFounding(new Settings.Pod(last.name, last.peerUrl), "another");
    last.startScript();
    release.await("another cluster", last::isReady);
    try (EtcdClient client = EtcdClient.open(ClientOptions.of(last.clientUrl))) {
      client.put(Bytes.ofUtf8("foreign"), Bytes.EMPTY);
    }
    permit.revoke();
    release.stop(List.of(last));
    release.pods().subList(0, 2).forEach(LoopbackPod::start);
    release.await("a quorum", release.pod(0)::isReady);

    last.start();
    release.await("a recorded refusal", () -> last.log().contains("waiting: " + last.data));
    last.exec(last.awaitAlarm(Code.DATA_DIR_OF_OTHER_CLUSTER, "--directory ignore").getLast())
        .requireSuccess();
    verify("the foreign writes given up");
  }

  @Test
  @Tag("soak")
  void aSecondReleaseIsRefusedUntilTheClusterIsMovedThere() throws Exception {
    new LocalDisk().deleteTree(repository);
    release.scale(1);
    release
        .pod(0)
        .exec(release.pod(0).awaitAlarm(Code.BACKUPS_NOT_FOUND, "").getFirst())
        .requireSuccess();
    verify("installed with one pod");
    release.pod(0).exec("backup").requireSuccess();

    LoopbackRelease second = newRelease("second");
    second.scale(3);
    List<String> move = second.pod(0).awaitAlarm(Code.REPOSITORY_IN_USE, "--members");
    assertThat(second.pods()).allSatisfy(pod -> assertThat(pod.data).doesNotExist());

    release.stop(release.pods());
    Files.copy(kit, second.identity);
    assertThat(move).hasSize(2);
    second.pod(0).exec(move.getFirst()).requireSuccess();
    second.pod(0).exec(move.getLast() + " --timeout 4m").requireSuccess();
    release = second;
    verify("moved");
    release.awaitNoAlarm();
  }

  /// The commands are those of the manual, on the volumes of a cluster that had no backups.
  @Test
  void threePodsStartFromImportedVolumesWithTheirLogins() throws Exception {
    long oldRevision = leaveOldVolumes();
    for (String heading : List.of("Salvage the volumes", "Import the snapshot")) {
      Page.of("docs/restore/import.md").steps().stream()
          .filter(step -> step.heading().equals(heading) && step.command().startsWith("fireweed "))
          .forEach(step -> runOnWorkstation(step.command()));
    }

    release.scale(3);
    List<String> commands = release.pod(0).awaitAlarm(Code.RECOVERY_NEEDED, "imported snapshot");
    assertThat(release.pods()).allSatisfy(pod -> assertThat(pod.data).doesNotExist());
    assertThat(commands).hasSize(2);
    Files.copy(kit, release.identity);
    release.pod(0).exec(commands.getFirst()).requireSuccess();
    assertThat(release.pod(0).exec(commands.getLast() + " --timeout 4m").requireSuccess().out())
        .contains(Code.OLD_CLUSTER_NOT_GUARDED.tag());

    acknowledged.add(Bytes.ofUtf8("/shop/lock"));
    assertThat(verify("imported")).isGreaterThan(oldRevision + 1_000_000_000);
    String endpoint = " --endpoints " + release.pod(2).clientUrl;
    assertThat(etcdctl("get /shop/lock --user shop:secret" + endpoint).requireSuccess().out())
        .contains("held");
    assertThat(etcdctl("get /shop/lock" + endpoint).exitCode()).isNotZero();
    String root = " --user root:" + LoopbackRelease.ROOT.password() + endpoint;
    String lease = etcdctl("lease list" + root).requireSuccess().out().lines().toList().getLast();
    assertThat(etcdctl("lease timetolive --keys " + lease + root).requireSuccess().out())
        .contains("TTL(86400s)", "/shop/lock");
    release.awaitNoAlarm();
    release.pod(0).exec("doctor").requireSuccess();
  }

  /// Runs a cluster with a user and a lease, and kills it. {@return its last revision}
  private long leaveOldVolumes() throws IOException {
    Path volumes = Files.createDirectories(folder.resolve("old"));
    EtcdPrograms programs = EtcdPrograms.find("3.5").orElse(release.etcd);
    try (EtcdCluster old =
            EtcdCluster.start(programs, ClusterPlan.of(3), volumes, "--bcrypt-cost=4");
        EtcdClient client = EtcdClient.open(ClientOptions.of(old.clientUrls().getFirst()))) {
      long revision = client.put(Bytes.ofUtf8("/shop/price"), Bytes.EMPTY);
      acknowledged.add(Bytes.ofUtf8("/shop/price"));
      String lease =
          old.etcdctl("lease", "grant", "86400").requireSuccess().out().split(" ", -1)[1];
      for (String words :
          List.of(
              "put /shop/lock held --lease " + lease,
              "role add shop",
              "role grant-permission shop read /shop/ --prefix",
              "user add shop:secret",
              "user grant-role shop shop",
              "user add root:" + LoopbackRelease.ROOT.password(),
              "auth enable")) {
        old.etcdctl(words.split(" ")).requireSuccess();
      }
      old.members().forEach(RealEtcd::kill);
      for (int i = 0; i < old.members().size(); i++) {
        Files.move(old.members().get(i).dataDirectory(), folder.resolve("old-" + i));
      }
      return revision + 1;
    }
  }

  private ProgramRun etcdctl(String line) {
    return release.etcd.etcdctl(List.of(line.split(" ")));
  }

  /// Runs a command of the manual with this test's places, and without a configuration.
  private void runOnWorkstation(String command) {
    Map<String, Object> places =
        Map.of("s3://backups/etcd", repository, "recovery-kit.txt", kit, "etcd", "prod");
    String[] words =
        Stream.of(command.split(" "))
            .skip(1)
            .map(word ->
                word.matches("old-\\d|.*\\.db")
                    ? folder.resolve(word)
                    : places.getOrDefault(word, word))
            .map(Object::toString)
            .toArray(String[]::new);
    Terminal terminal = new Terminal(System.out, System.out, false, Map.of());
    assertThat(new CommandLine(Fireweed.program(), Dialect.FIREWEED, terminal).run(words))
        .as(command)
        .isZero();
  }

  @Test
  @Tag("soak")
  void ofTwoReleasesThatAreInstalledAtOnceOnlyOneFoundsACluster() throws Exception {
    LoopbackRelease second = newRelease("second");
    release.scale(1);
    second.scale(1);
    release.await("a cluster", () -> release.pod(0).isReady() || second.pod(0).isReady());

    LoopbackPod loser = (second.pod(0).isReady() ? release : second).pod(0);
    loser.awaitAlarm(Code.REPOSITORY_IN_USE, "");
    assertThat(loser.data).doesNotExist();
  }

  /// As in another Kubernetes cluster, the twin has the same client URLs, and sees no member's peer
  /// port.
  @Test
  @Tag("soak")
  void aTwinWithTheSameAddressesIsNotToldToRecover() throws Exception {
    install(1);
    LoopbackRelease twin = newRelease("twin");
    twin.scale(1);
    twin.stop(twin.pods());
    Files.writeString(
        twin.configuration,
        Files.readString(twin.configuration)
            .replace(twin.pod(0).clientUrl, release.pod(0).clientUrl));

    twin.pod(0).start();

    assertThat(twin.pod(0).awaitAlarm(Code.REPOSITORY_IN_USE, "still backing up")).isEmpty();
    assertThat(twin.pod(0).data).doesNotExist();
  }

  @Test
  @Tag("soak")
  void aPasswordWithoutAuthenticationIsAnAlarm() throws Exception {
    install(1);
    String login =
        " --user root:"
            + LoopbackRelease.ROOT.password()
            + " --endpoints "
            + release.pod(0).clientUrl;
    release.etcd.etcdctl(List.of(("auth disable" + login).split(" "))).requireSuccess();
    release.stop(release.pods());
    release.pod(0).start();

    String remedy =
        release.pod(0).awaitAlarm(Code.WRONG_SETTING, "authentication is off").getFirst();

    release.etcd.etcdctl(List.of((remedy + login).split(" "))).requireSuccess();
    release.awaitNoAlarm();
  }

  @Test
  void aMemberThatKeepsExitingIsAnAlarmAndItsPodStillShowsTheBackups() throws Exception {
    install(3);
    LoopbackPod last = release.pod(2);
    release.stop(List.of(last));
    last.moreFlags.add("--no-such-flag");

    last.start();

    last.awaitAlarm(Code.COMMAND_FAILED, "kubectl logs -n shop etcd-2 -c etcd");
    assertThat(last.exec("status").out()).contains("stored    revision 2");
  }

  private LoopbackRelease newRelease(String name) throws IOException {
    String keys =
        Files.readAllLines(kit).stream()
            .filter(line -> line.startsWith("#> "))
            .map(line -> line.substring(3) + "\n")
            .collect(Collectors.joining());
    releases.add(
        new LoopbackRelease(folder.resolve(name), "repository: " + repository + "\n" + keys));
    return releases.getLast();
  }

  private void install(int replicas) throws Exception {
    release.scale(replicas);
    release.awaitReady();
    release.awaitNoAlarm();
    verify("installed");
  }

  private static void recoverAsPrinted(LoopbackPod pod, String flags) throws InterruptedException {
    List<String> commands = pod.awaitAlarm(Code.RECOVERY_NEEDED, flags);
    assertThat(commands).hasSize(1);
    pod.exec(commands.getFirst() + " --timeout 4m").requireSuccess();
  }

  /// Waits for all pods, compares the keys, and writes one more. {@return its revision}
  private long verify(String step) throws InterruptedException {
    release.awaitReady();
    IO.println(Instant.now() + " ready: " + step);
    try (EtcdClient client = EtcdClient.open(release.client())) {
      assertThat(client.members())
          .as(step)
          .hasSameSizeAs(release.pods())
          .noneMatch(member -> member.getIsLearner());
      Set<Bytes> keys = new HashSet<>();
      client.read(RangeQuery.everything(), row -> keys.add(Bytes.of(row.getKey().toByteArray())));
      assertThat(keys).as(step).isEqualTo(acknowledged);
      acknowledged.add(Bytes.ofUtf8(step));
      return client.put(Bytes.ofUtf8(step), Bytes.EMPTY);
    }
  }
}
