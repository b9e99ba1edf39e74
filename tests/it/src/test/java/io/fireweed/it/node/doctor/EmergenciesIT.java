package io.fireweed.it.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.PeerPort;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PrintedHint;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Room;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.SilentPorts;
import io.fireweed.it.node.site.Site;
import io.fireweed.net.tls.TlsFiles;
import io.fireweed.restore.repository.KitText;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each situation ends with a healthy cluster and the right keys, by the printed commands alone.
@Tag("operation")
@Tag("release")
class EmergenciesIT extends Scenarios {
  private Optional<Path> kit = Optional.empty();

  private Prescription ask(Box box, String situation) {
    return require(box, box.fireweed("doctor"), situation);
  }

  private Prescription require(Box box, Call doctor, String situation) {
    assertThat(doctor.exitCode())
        .as(doctor::text)
        .isIn(situation.equals("reinstalled") ? List.of(5) : List.of(0, 3));
    assertThat(doctor.text())
        .containsPattern(
            "\\A(waiting .*\n)*(problem|note) +"
                + situation
                + ": .*\nbackups  safe up to revision \\d+, ")
        .doesNotContain("not ready", "may fail or be refused");
    if (doctor.text().contains("problem  ")) {
      assertThat(doctor.text())
          .containsOnlyOnce("problem  ")
          .as("advice beside the steps, or lines that do not matter now")
          .doesNotContain("  next: ", "\nok  ");
    }
    return new Prescription(site, box, doctor, kit);
  }

  private void requireHealthy() {
    site.requireOneCluster(site.all());
    assertThat(m1.fireweed("doctor").says("verdict  ").text()).doesNotContain("problem  ");
  }

  private void beginWithBackupsEverywhere() {
    site.begin();
    site.all().forEach(site::backup);
    site.write("newer");
  }

  /// The agent or the timer of each machine goes on trying.
  private void failToBackUp(Box... boxes) {
    site.finish(Stream.of(boxes).map(box -> box.fireweed("backup")).toList(), 6);
  }

  private Call etcdctl(Prescription.Line line) {
    return Prescription.etcdctl(site, new PrintedHint(line.command()));
  }

  private void encrypt() throws IOException {
    Path file = site.folder.resolve("kit");
    m1.fireweed("init --encrypt --output " + file).ends(0);
    site.settings = RecoveryKit.keysIn(List.of(KitText.read(file))).yaml();
    kit = Optional.of(file);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aStoppedMemberIsStarted(int asked) {
    beginWithBackupsEverywhere();
    m3.kill();
    m1.header();

    Prescription cure = ask(site.all().get(asked), "member-stopped");

    assertThat(cure.lines("next")).hasSize(1);
    assertThat(cure.doctor().text().contains("unknown  whether the data of m3"))
        .isEqualTo(asked == 0);
    cure.follow();
    requireHealthy();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aMemberWithAnEmptyDiskJoins(int asked) {
    beginWithBackupsEverywhere();
    site.lose(m3);
    m1.header();
    Eventually.within(Site.PATIENCE, site::lastWords, () -> m3.fireweed("backup").exitCode() != 6);

    Prescription cure = ask(site.all().get(asked), "disk-lost");

    assertThat(cure.doctor().text()).doesNotContain("node start", "node recover");
    cure.follow();
    requireHealthy();
  }

  @Test
  void aMemberWithADamagedDiskJoins() throws IOException {
    beginWithBackupsEverywhere();
    m3.kill();
    m1.header();
    Files.writeString(m3.db(), "x".repeat(1 << 15));

    ask(m3, "disk-lost").follow();

    requireHealthy();
  }

  @Test
  @Tag("soak")
  void aStartThatEtcdDoesNotSurviveEndsWithTheCure() throws IOException {
    beginWithBackupsEverywhere();
    m3.kill();
    m1.header();
    Files.writeString(m3.db(), "x".repeat(1 << 15));
    Call start = m3.node("start").ends(6, Code.COMMAND_FAILED, "directory of m3 is damaged");
    m3.follow(start, "node join --directory ignore").ends(0);
    requireHealthy();
  }

  @Test
  void aMemberThatWasAddedByMistakeIsRemoved() throws IOException {
    beginWithBackupsEverywhere();
    String url = site.add("m4").peerUrl;
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> {
          m1.etcdctl("member add m4 --peer-urls " + url);
          return m1.ask(EtcdClient::members).size() == 4;
        });
    site.all().forEach(Box::header);

    Prescription cure = ask(m1, "member-unstarted");

    assertThat(cure.doctor().text()).contains(url).doesNotContain("node start", "node recover");
    etcdctl(cure.lines("else").getFirst()).ends(0);
    requireHealthy();
  }

  /// Its etcd either exits on the old directory, or founds a cluster of its own on an empty one.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMemberThatWasAddedAgainByHandJoins(boolean isWiped) {
    beginWithBackupsEverywhere();
    m1.removeMember(m3.header().getMemberId());
    m3.kill();
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> {
          m1.etcdctl("member add m3 --peer-urls " + m3.peerUrl);
          return m1.ask(EtcdClient::members).size() == 3;
        });
    if (isWiped) {
      m3.wipe();
      m3.start();
      PeerPort port = new PeerPort(Endpoint.parse(m3.peerUrl), TlsFiles.system());
      Eventually.within(Site.PATIENCE, site::lastWords, () -> port.findCluster().isPresent());
    }
    Call doctor = ask(m3, "member-unstarted").doctor();
    m3.kill();
    m3.follow(doctor, "node join --peer-urls").ends(0);
    requireHealthy();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSecondMemberThatNeverStartedHasTakenTheQuorum(boolean canStart) throws IOException {
    site.size = 1;
    site.begin();
    m1.etcdctl("member add m2 --peer-urls " + m2.peerUrl).requireSuccess();
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> m1.ask(client -> client.status(m1.endpoint())).getLeader() == 0);
    site.awaitStaleBackup();

    Prescription cure = ask(m1, "member-unstarted");

    cure.doctor().says("--initial-cluster-state existing").says(m2.peerUrl);
    if (canStart) {
      m2.founding = Optional.of(List.of(m1, m2));
      site.etcdFlags = "--initial-cluster-state existing";
      m2.start();
      site.requireOneCluster(List.of(m1, m2));
    } else {
      cure.lines("else").forEach(line -> site.finish(cure.begin(line), 0));
      site.requireRecovered();
    }
  }

  @Test
  void aRemovedMemberIsToldHowToComeBack() {
    beginWithBackupsEverywhere();
    m1.removeMember(m3.header().getMemberId());
    m3.kill();
    site.write("without");

    Call doctor = m3.fireweed("doctor").ends(3, "if it was removed from the cluster");

    m3.follow(m3.follow(doctor, "join").ends(4), "join --peer-urls").ends(0);
    requireHealthy();
  }

  @Test
  void stoppedMembersBringTheQuorumBack() {
    beginWithBackupsEverywhere();
    long cluster = m1.header().getClusterId();
    site.kill(List.of(m2, m3));

    ask(m1, "quorum-down").follow();

    assertThat(m1.header().getClusterId()).isEqualTo(cluster);
    requireHealthy();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  @Tag("soak")
  void aLostQuorumIsRecoveredWithTheKit(int asked) throws IOException {
    encrypt();
    beginWithBackupsEverywhere();
    site.lose(m2, m3);
    failToBackUp(m2, m3);
    site.awaitStaleBackup();

    Prescription cure = ask(site.all().get(asked), "quorum-lost");

    cure.doctor()
        .says("kit      the backups are encrypted")
        .says("did not try to restore the backups");

    m1.fireweed("doctor -w json -i " + kit.orElseThrow())
        .ends(
            3, "\"verdict\":\"not-ready\"", "\"situation\":\"quorum-lost\"", "\"cure\":\"works\"");
    cure.follow();
    site.requireRecovered();
  }

  @Test
  void statusNamesALostQuorumBeforeAnyOtherHint() {
    beginWithBackupsEverywhere();
    site.lose(m2, m3);
    site.clock.pass(site.now().plus(Duration.ofMinutes(2)));
    failToBackUp(m2, m3);

    Call status = m1.fireweed("status").ends(3, Code.CLUSTER_NEEDS_ATTENTION, "quorum-lost: ");

    assertThat(PrintedHint.in(status.text()).getFirst().words()).startsWith("doctor");
  }

  @Test
  @Tag("soak")
  void disksThatNobodyHasSeenAreTriedBeforeTheRecovery() throws IOException {
    beginWithBackupsEverywhere();
    site.lose(m2, m3);
    site.awaitStaleBackup();

    Prescription cure = ask(m1, "quorum-down");

    site.finish(cure.begin(cure.lines("next").getFirst()), 4);
    cure.followTheAlternative();
    site.requireRecovered();
  }

  @Test
  void aSilentMachineThatWasOnlyCutOffKeepsItsWrites() throws IOException {
    beginWithBackupsEverywhere();
    site.kill(site.all());
    site.lose(m1, m2);
    failToBackUp(m1, m2);
    site.awaitStaleBackup();
    Prescription first;
    try (SilentPorts _ = new SilentPorts(m3)) {
      first = ask(m1, "machine-silent");
    }
    first.doctor().says("next     check the power and the network on m3\n").says("two clusters");

    require(m1, first.begin(first.lines("next").getFirst()).getFirst(), "quorum-lost").follow();

    site.requireRecovered();
  }

  @Test
  void aSilentMachineThatIsGoneIsLeftOut() throws IOException {
    beginWithBackupsEverywhere();
    site.lose(m2, m3);
    failToBackUp(m2);
    site.awaitStaleBackup();

    try (SilentPorts _ = new SilentPorts(m3)) {
      ask(m1, "machine-silent").followTheAlternative();
    }

    site.requireRecovered(List.of(m1, m2));
  }

  @Test
  void aReinstalledMachineGetsItsConfigurationAndJoins() throws IOException {
    encrypt();
    m3.settings = "files: [fireweed.yaml]";
    beginWithBackupsEverywhere();
    site.lose(m3);
    m1.header();
    String configuration = Prescription.configurationOf(m3);
    Files.delete(Path.of(configuration));
    new LocalDisk().deleteTree(m3.home.resolve("work"));

    // On loopback, every member has the address of this machine.
    Call doctor =
        m3.fireweed(
            "doctor -c %s -i %s --machine-id %s"
                .formatted(configuration, kit.orElseThrow(), m3.id));

    Prescription first = require(m3, doctor, "reinstalled");
    site.finish(first.begin(first.lines("next").getFirst()), 0);
    require(m3, first.begin(first.lines("next").getLast()).getFirst(), "disk-lost").follow();
    requireHealthy();
  }

  @Test
  void aRecoveryGetsTheMachineThatItWaitsFor() throws IOException {
    beginWithBackupsEverywhere();
    site.kill(site.all());
    site.lose(m2, m3);
    site.awaitStaleBackup();
    List<Call> begun = List.of(m1.node("recover"), m2.node("recover"));
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> !site.plans().all().isEmpty() && site.plan().awaited().equals(List.of("m3")));

    Prescription cure = ask(m3, "recovery-waiting");

    cure.doctor().says("waits for m3\n");
    cure.follow();
    site.finish(begun, 0);
    site.requireRecovered();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aMachineThatHasMissedARecoveryJoins(int asked) throws IOException {
    beginWithBackupsEverywhere();
    site.kill(site.all());
    site.lose(m2);
    site.awaitStaleBackup();
    site.onEach(List.of(m1, m2), "recover --lost m3 --without m3", 0);
    site.backup(m1);

    ask(site.all().get(asked), "recovery-missed").follow();

    site.requireRecovered();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClusterThatHasStartedEmptyIsReplaced(boolean isBackedUp) throws IOException {
    beginWithBackupsEverywhere();
    site.backup();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    site.all().forEach(Box::start);
    site.all().forEach(Box::header);
    if (isBackedUp) {
      m1.put("stranger");
      site.expectLost("stranger");
      Eventually.within(
          Site.PATIENCE, site::lastWords, () -> m1.fireweed("backup").exitCode() != 6);
    }

    followAlthoughWritesAreLeftOut(ask(m1, "wrong-data"));

    site.requireOneCluster(site.all());
  }

  @Test
  @Tag("soak")
  void aClusterThatWasRolledBackIsReplaced() throws IOException {
    site.begin();
    site.all().forEach(site::backup);
    site.kill(site.all());
    List<Path> images = site.all().stream().map(box -> box.image("image")).toList();
    site.all().forEach(Box::start);
    site.write("newer");
    site.backup();
    site.kill(site.all());
    IntStream.range(0, 3).forEach(i -> site.all().get(i).putBack(images.get(i)));
    site.all().forEach(Box::start);
    site.all().forEach(Box::header);

    followAlthoughWritesAreLeftOut(ask(m2, "wrong-data"));

    site.requireOneCluster(site.all());
  }

  /// The first machine of kubeadm does that, because its manifest names no other member.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberThatHasFoundedItsOwnClusterJoinsTheOthers(boolean doOthersRun) throws IOException {
    site.clusterSettings = ", learn-members: on";
    m1.listed = Optional.of(List.of(m1));
    beginWithBackupsEverywhere();
    long cluster = m2.header().getClusterId();
    site.kill(doOthersRun ? List.of(m1) : site.all());
    m1.wipe();
    m1.founding = m1.listed;
    m1.start();
    m1.header();

    Prescription cure = ask(m1, "wrong-data");

    assertThat(cure.lines("next")).noneMatch(line -> line.command().contains("recover"));
    cure.follow();
    assertThat(m1.header().getClusterId()).isEqualTo(cluster);
    requireHealthy();
  }

  /// A recovery ends with exit code 3 if it leaves out what the wrong cluster has written.
  private void followAlthoughWritesAreLeftOut(Prescription cure) throws IOException {
    for (Prescription.Line line : cure.lines("next")) {
      site.awaitStaleBackup();
      for (Call call : cure.begin(line)) {
        call.ends(call.exitCode() == 3 && call.text().contains("missing   ") ? 3 : 0);
      }
    }
  }

  @Test
  void aMassDeletionIsANoteThatLeadsToItsUndo() throws IOException {
    site.settings = "pins: {deletes: 20}";
    site.all().forEach(Box::start);
    site.write("base");
    IntStream.range(0, 30).forEach(i -> m1.put("/shop/" + i));
    Map<String, String> before = m1.keys();
    try (RunningAgent agent = m1.agent()) {
      agent.awaitWatching(m1.header().getRevision());
      m1.etcdctl("del --prefix /shop/").requireSuccess();
      agent.await(coverage -> coverage.pinCount() > 0);
      site.all().forEach(site::backup);

      Prescription note = ask(m2, "keys-deleted");

      note.doctor().says("note     ").says("verdict  ready");
      String undo =
          note.follow()
              .getFirst()
              .text()
              .lines()
              .map(String::strip)
              .filter(line -> line.startsWith("fireweed put-back "))
              .findFirst()
              .orElseThrow();
      m2.type(new PrintedHint(undo + " --undo-file " + site.folder.resolve("undo")), Map.of())
          .ends(0);
    }
    assertThat(m1.keys()).isEqualTo(before);
  }

  @Test
  void aFullDbIsCompactedAndDefragmented() throws IOException {
    site.etcdFlags = "--quota-backend-bytes=" + (4 << 20);
    beginWithBackupsEverywhere();
    Bytes large = Bytes.of(new byte[100_000]);
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> {
          if (m1.ask(EtcdClient::alarms).isEmpty()) {
            m1.askOnce(client -> client.put(Bytes.ofUtf8("filler"), large));
            return false;
          }
          return true;
        });
    m1.delete("filler");
    site.all().forEach(Box::header);

    List<Prescription.Line> lines = ask(m1, "db-full").lines("next");

    assertThat(lines)
        .singleElement()
        .satisfies(line -> assertThat(line.command()).containsPattern("^(\\S+/)?etcdctl "));
    etcdctl(lines.getFirst()).ends(0);
    requireHealthy();
  }

  @Test
  void aMemberOnAFullDiskIsStartedOnceThereIsRoom() throws IOException {
    m3.mount(m3.data.getParent(), 512L << 20);
    beginWithBackupsEverywhere();
    m3.kill();
    m1.header();
    Path filler = m3.data.resolveSibling("filler");
    Site.run("fallocate", "-l", Room.freeBytes(filler) - (1 << 20), filler);

    Prescription cure = ask(m3, "disk-full");

    cure.doctor().says("next     free some space or enlarge the volume on m3\n");
    Files.delete(filler);
    cure.follow();
    requireHealthy();
  }

  @Test
  void aWrongLoginIsNoReasonToRecover() throws IOException {
    site.etcdFlags = "--bcrypt-cost 4";
    beginWithBackupsEverywhere();
    m1.addUser("root");
    m1.etcdctl("user grant-role root root").requireSuccess();
    m1.etcdctl("auth enable").requireSuccess();
    site.clusterSettings = ", user: root, password: " + Site.PASSWORD;

    Prescription cure = ask(m1, "access-refused");

    assertThat(cure.doctor().text())
        .contains("correct the password", "cluster.user")
        .doesNotContain("node recover", Site.PASSWORD);
    site.clusterSettings = ", user: root, password: x";
    m1.configure();
    cure.follow();
    requireHealthy();
  }

  @Test
  void hangingMembersAreDiagnosedBeforeTheChecksHaveGivenUpOnThem() {
    beginWithBackupsEverywhere();
    List.of(m2, m3).forEach(box -> box.signal("STOP"));

    Call doctor = m1.fireweed("doctor").says("do not recover");

    assertThat(doctor.text())
        .startsWith("waiting for members")
        .contains("\nproblem  no-leader: ")
        .doesNotContain("verdict");
    List.of(m2, m3).forEach(box -> box.signal("CONT"));
    doctor.says("verdict  ");
    requireHealthy();
  }

  @Test
  void withJsonTheDiagnosisDoesNotWaitForTheChecksEither() {
    beginWithBackupsEverywhere();
    List.of(m2, m3).forEach(box -> box.signal("STOP"));
    Call doctor = m1.fireweed("doctor -w json").says("no-leader");
    assertThat(doctor.text()).doesNotContain("\"verdict\"");
    List.of(m2, m3).forEach(box -> box.signal("CONT"));
    doctor.says("\"situation\":\"no-leader\"");
    requireHealthy();
  }

  @Test
  void membersThatAreOnlySlowGetNoDiagnosis() {
    beginWithBackupsEverywhere();
    site.all().forEach(box -> box.signal("STOP"));
    Call doctor = m1.fireweed("doctor").says("waiting for members");
    site.all().forEach(box -> box.signal("CONT"));
    assertThat(doctor.ends(0, "verdict  ready").text()).doesNotContain("problem  ");
  }

  @Test
  @Tag("soak")
  void aRefusalHasTheStepsOfDoctor() {
    beginWithBackupsEverywhere();
    site.lose(m3);
    m1.header();
    List<Prescription.Step> steps = Prescription.stepsIn(ask(m3, "disk-lost").doctor().text());
    for (String wrong : List.of("start", "recover")) {
      assertThat(Prescription.stepsIn(m3.node(wrong).ends(4).text())).isEqualTo(steps);
    }
  }

  @Test
  void aPlanThatNobodyHasBegunIsEndedBeforeAJoin() {
    beginWithBackupsEverywhere();
    m1.fireweed("recover --members " + site.initialCluster(m1)).ends(0);
    site.lose(m3);
    m1.header();
    Call refused = m3.node("join").ends(4, Code.CLUSTER_HAS_QUORUM);
    assertThat(PrintedHint.in(refused.text()).getFirst().words()).startsWith("recover", "cancel");
    ask(m3, "disk-lost").follow();
    requireHealthy();
  }

  @Test
  void anEtcdThatIsTooOldForItsDataIsNotStarted() {
    site.size = 1;
    m1.kind = Kind.GO_3_7;
    site.begin();
    m1.kill();
    m1.kind = Kind.GO_3_6;
    Prescription cure = ask(m1, "etcd-too-old");
    cure.doctor().says("its data is of etcd 3.7, and this machine has etcd 3.6");
    m1.kind = Kind.GO_3_7;
    m1.configure();
    cure.follow();
    requireHealthy();
  }

  /// A second program in `member.start` hides at first which etcd would start.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRecoveryThatHasBuiltForANewerEtcdHasBothWaysOut(boolean staysWithTheOlder) {
    site.size = 1;
    m1.kind = Kind.GO_3_7;
    site.begin();
    site.write("only on the disk");
    m1.kill();
    m1.kind = Kind.GO_3_6;
    m1.startWords = " " + Kind.GO_3_7.programs().etcd();
    m1.node("recover").ends(6, Code.COMMAND_FAILED, "for etcd 3.7");

    m1.startWords = "";
    m1.node("recover").ends(6, Code.COMMAND_FAILED, "this machine has etcd 3.6");
    Prescription cure = ask(m1, "etcd-too-old");
    if (staysWithTheOlder) {
      assertThat(cure.lines("else"))
          .hasSize(2)
          .allSatisfy(line -> site.finish(cure.begin(line), 0));
    } else {
      m1.kind = Kind.GO_3_7;
      m1.configure();
      cure.follow();
    }
    requireHealthy();
  }

  @Test
  @Tag("soak")
  void aShareThatIsNotMountedGetsNoFirstBackup() throws IOException {
    beginWithBackupsEverywhere();
    Files.move(site.store(), site.folder.resolve("unmounted"));
    Files.createDirectory(site.store());
    assertThat(m1.fireweed("doctor").ends(3, "mount its share").text())
        .contains("although this machine has made backups")
        .doesNotContain("fireweed backup");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDbWithoutContentIsNoOverload(boolean hasBackups) throws IOException {
    site.size = 1;
    m1.start();
    site.write("base");
    if (hasBackups) {
      site.backup();
    }
    m1.kill();
    Files.writeString(m1.db(), "");
    Call doctor = m1.fireweed("doctor").ends(3);
    assertThat(doctor.text())
        .contains(hasBackups ? "the data directory of m1 is damaged" : "doctor " + m1.data)
        .doesNotContain("overloaded");
  }

  @Test
  void theAgentTellsTheDiagnosisWithItsAlarm() throws IOException {
    beginWithBackupsEverywhere();
    try (PlayedServer hook = new PlayedServer(_ -> PlayedServer.Reply.xml(""))) {
      m1.settings = "notify: {webhook: '" + hook.url() + "/'}";
      try (RunningAgent agent = m1.agent()) {
        agent.awaitWatching(m1.header().getRevision());
        site.kill(List.of(m2, m3));

        Eventually.within(
            Site.PATIENCE,
            agent::log,
            () ->
                hook.asked.stream()
                    .map(post -> new String(post.body(), StandardCharsets.UTF_8))
                    .anyMatch(body ->
                        body.contains("quorum-down: ") && body.contains("fireweed doctor")));

        m1.fireweed("status").ends(3, "says this machine's agent", "quorum-down: ");
        List.of(m2, m3).forEach(Box::start);
        agent.await(coverage -> coverage.isCovered() && coverage.warnings().isEmpty());
      }
    }
  }
}
