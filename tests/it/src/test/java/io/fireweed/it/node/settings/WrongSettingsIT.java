package io.fireweed.it.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.client.EtcdClient;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.settings.SettingAlarms;
import io.fireweed.recovery.settings.SettingsCheck;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The configuration is checked where it can be: in peace, and before anything is stopped.
@Tag("recovery")
@Tag("gate")
public class WrongSettingsIT extends Scenarios {
  private void backUpEverywhere(List<Box> boxes) {
    boxes.forEach(site::backup);
  }

  private Call monitor() {
    return m1.fireweed("points --max-age 1h");
  }

  @Test
  @Tag("release")
  void aMistypedDataDirectoryShowsInPeaceAndStopsNothingAtNight() throws IOException {
    site.begin();
    backUpEverywhere(site.all());
    monitor().ends(0);
    m1.fireweed("doctor").ends(0, "verdict  ready", "[m1, m2, m3] save here");
    m1.configuredData = Optional.of(m1.home.resolve("elsewhere/data"));
    m1.fireweed("backup").ends(0, "member.data-dir", m1.data.toString(), "saved up to");
    monitor().ends(3, "member.data-dir");
    m1.node("wait --all").ends(0, Code.WRONG_SETTING, "member.data-dir");
    assertThat(m2.node("wait --all").ends(0).text()).doesNotContain("warning");
    m2.fireweed("recover --dry-run")
        .ends(0, Code.WRONG_SETTING, "machine m1 (box1): member.data-dir");
    m1.fireweed("doctor")
        .ends(3, "FAILED   settings  " + Code.WRONG_SETTING.tag("member.data-dir"), "not ready");
    m2.fireweed("doctor -w json").ends(3, "\"part\":\"machines\",\"state\":\"failed\"");

    site.write("newer");
    site.lose(m2, m3);
    List<Call> others = List.of(m2.node("recover"), m3.node("recover"));
    m1.node("recover").ends(4, "member.data-dir", m1.data.toString(), "nothing was touched");
    assertThat(m1.findPid()).isPresent();
    m1.kill();
    m1.node("recover").ends(4, Code.WRONG_SETTING, "the backups saw", m1.data.toString());
    m1.node("recover --directory use")
        .ends(4, Code.WRONG_SETTING, "the files of m1", m1.data.toString());
    m1.configuredData = Optional.empty();
    site.finish(List.of(m1.node("recover"), others.getFirst(), others.getLast()), 0);
    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void aDirectoryBesideTheMistypedOneCountsWithoutAnyBackupOfThatMachine() throws IOException {
    site.begin();
    site.write("newer");
    m2.kill();
    site.lose(m1, m3);
    m2.configuredData = Optional.of(m2.data.resolveSibling("dtaa"));
    List<Call> others = List.of(m1.node("recover"), m3.node("recover"));
    m2.node("recover").ends(4, "member.data-dir", m2.data + " is at revision");
    assertThat(m2.data.resolveSibling("dtaa")).doesNotExist();
    m2.configuredData = Optional.empty();
    site.finish(List.of(m2.node("recover"), others.getFirst(), others.getLast()), 0);
    site.requireRecovered();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("release")
  void theDirectoryInTheStartCommandCountsWhereverItIs(boolean hasOldCopy) throws IOException {
    site.begin();
    m2.kill();
    Path copy = m2.image("copy");
    m2.start();
    site.write("newer");
    m2.kill();
    site.lose(m1, m3);
    m2.startWords = " --data-dir " + m2.data;
    m2.configuredData =
        Optional.of(
            hasOldCopy ? copy : Files.createDirectories(m2.home.resolve("a/b")).resolve("data"));
    List<Call> others = List.of(m1.node("recover"), m3.node("recover"));

    m2.node("recover").ends(4, "member.data-dir", m2.data.toString());

    m2.configuredData = Optional.empty();
    site.finish(List.of(m2.node("recover"), others.getFirst(), others.getLast()), 0);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aLogThatTheConfigurationDoesNotNameIsFound() throws IOException {
    m1.keepWalApart();
    site.begin();
    Path forgetful =
        Files.writeString(
            m1.home.resolve("forgetful.yaml"),
            Files.readString(m1.configure()).replaceFirst(", wal-dir: '[^']*'", ""));
    m1.fireweed("doctor -c " + forgetful).ends(3, "member.wal-dir", m1.walDir().toString());
    site.write("newer");
    site.lose(m2, m3);
    m1.node("recover -c " + forgetful).ends(4, "member.wal-dir", "nothing was touched");
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aCopiedNameRemovesNobody() throws IOException {
    site.size = 5;
    site.add("m4");
    Box m5 = site.add("m5");
    site.begin();
    long first = m1.header().getMemberId();
    m1.kill();
    m5.wipe();
    m5.configuredName = "m1";
    m5.node("join").ends(4, "member.name", "nothing was touched");
    m5.node("join --peer-urls " + m5.peerUrl).ends(4, "member.name", "m5");
    m1.start();
    assertThat(m1.header().getMemberId()).isEqualTo(first);
    m5.configuredName = "m5";
    m5.node("join").ends(0);
    site.requireOneCluster(site.all());
  }

  @Test
  @Tag("release")
  void aBackupThatMayNotReadTheDataRaisesNoAlarm() throws IOException {
    Site.assumeProgram("setpriv");
    List<String> unprivileged =
        List.of("setpriv", "--bounding-set", "-dac_override,-dac_read_search");
    Assumptions.assumeTrue(
        Site.succeeds(
            String.join(" ", unprivileged)
                + " chown 1234 '"
                + Files.createFile(m1.home.resolve("tried"))
                + "'"),
        "not root");
    site.size = 1;
    site.begin();
    Site.run("chown", "1234", m1.data);
    Site.run("chmod", "700", m1.data);
    assertThat(m1.process(unprivileged, "backup").ends(0).text()).doesNotContain("warning");
    monitor().ends(0);
  }

  @Test
  @Tag("release")
  void aStopThatFailsIsShown() throws IOException {
    site.begin();
    site.lose(m3);
    Path failing =
        Files.writeString(
            m3.home.resolve("failing.yaml"),
            Files.readString(m3.configure())
                .replaceFirst("stop: '[^']*'", "stop: 'echo no such unit; exit 1'"));
    m3.node("join -c " + failing)
        .ends(0, Code.COMMAND_FAILED, "member.stop exited with 1", "no such unit");
    site.requireOneCluster(site.all());
  }

  @Test
  @Tag("release")
  void aStopThatLeavesItsMemberRunningEndsTheRecovery() throws IOException {
    loseAllButTheFirst();
    Path failing =
        Files.writeString(
            m1.home.resolve("failing.yaml"),
            Files.readString(m1.configure())
                .replaceFirst("stop: '[^']*'", "stop: 'echo no such unit; exit 1'"));

    m1.node("recover --lost m2,m3 -c " + failing)
        .ends(4, Code.COMMAND_FAILED, "member.stop", "no such unit");

    assertThat(m1.findPid()).isPresent();
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void doctorTellsOfTheOtherMachinesAndOfAnOpenPlan() {
    site.begin();
    site.backup(m2);
    m1.fireweed("doctor").ends(0, Code.BACKUP_BEHIND, "from m3");

    m1.memberSettings = ", founder: m1";
    m2.memberSettings = ", founder: m2";
    site.backup(m2);
    m1.fireweed("doctor").ends(3, Code.WRONG_SETTING, "member.founder");

    m1.memberSettings = "";
    m1.fireweed("recover --at rev:3").ends(0);
    m1.fireweed("doctor").ends(3, Code.RECOVERY_IN_PROGRESS);
  }

  @Test
  @Tag("release")
  void aRepositoryOnEachMachinesOwnDiskIsAnAlarm() throws IOException {
    site.all()
        .forEach(box -> box.otherRepository = Optional.of("file:" + box.home.resolve("repo")));
    site.begin();
    backUpEverywhere(site.all());
    m1.id = "renamed";
    site.backup(m1);
    for (Box box : site.all()) {
      box.fireweed("doctor").ends(3, "this machine's own disk");
      box.fireweed("points --max-age 1h").ends(3, "this machine's own disk");
    }
    site.lose(m1, m2, m3);
    site.all().forEach(box -> box.node("recover --timeout 5s").ends(4, "this machine's own disk"));

    site.all().forEach(box -> box.otherRepository = m1.otherRepository);
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void everySettingIsHeldAgainstTheMemberAndNoCommandIsRun() throws IOException {
    site.begin();
    backUpEverywhere(site.all());
    String right = Files.readString(m1.configure());
    Path ran = m1.home.resolve("ran");
    Map<String, List<String>> mistakes =
        Map.of(
            "member.name is m2", List.of("name: m1", "name: m2"),
            "member.release is 3.6", List.of("name: m1", "name: m1, release: 3.6"),
            "member.founder is m9", List.of("name: m1", "name: m1, founder: m9"),
            "member.start calls sytsemctl",
                List.of("start: '[^']*'", "start: 'sytsemctl start etcd'"),
            "member.start calls the script", List.of("/start", "/strat"),
            "member.stop has a syntax error",
                List.of("stop: '[^']*'", "stop: 'touch " + ran + "; if'"),
            "member.stop is not set", List.of(", stop: '[^']*'", ""),
            "no address for m3", List.of("," + m3.clientUrl, ""),
            "which a recovery would wait for",
                List.of(
                    m3.clientUrl,
                    m3.clientUrl
                        + ","
                        + m3.clientUrl.replaceFirst(":\\d+$", ":" + FreePorts.one())));
    Path wrong = m1.home.resolve("wrong.yaml");
    for (Map.Entry<String, List<String>> mistake : mistakes.entrySet()) {
      Files.writeString(
          wrong, right.replaceFirst(mistake.getValue().getFirst(), mistake.getValue().getLast()));
      m1.fireweed("doctor -c " + wrong).ends(3, mistake.getKey());
      m1.fireweed("backup -c " + wrong).ends(0, mistake.getKey());
      monitor().ends(3, mistake.getKey());
    }
    Files.writeString(
        wrong,
        right
            .replaceFirst("start: '[^']*'", "start: 'touch " + ran + "'")
            .replaceFirst("stop: '[^']*'", "stop: 'touch " + ran + " && true'"));
    m1.fireweed("doctor -c " + wrong).ends(0);
    m1.fireweed("backup -c " + wrong).ends(0);
    monitor().ends(0);
    assertThat(ran).doesNotExist();
  }

  @Test
  @Tag("soak")
  void aFlagThatWouldSplitTheClusterAtEachStartIsAnAlarm() throws IOException {
    site.size = 1;
    site.begin();
    m1.fireweed("doctor").ends(0);
    m1.kill();
    site.etcdFlags = "--force-new-cluster";
    m1.start();
    m1.header();
    m1.fireweed("doctor").ends(3, "--force-new-cluster");
  }

  @Test
  @Tag("release")
  void doctorWarnsOfAClockThatIsBehind() {
    site.begin();
    site.write("later");
    m2.withClock("-3h", "backup").ends(0);
    m1.fireweed("doctor").says("the clock of machine m2 (box2) is at least");
    m1.fireweed("points").says("the clock of machine m2 (box2) is at least");
  }

  @Test
  void doctorNamesAStoreAndKeysThatWouldFailARecovery() throws IOException {
    Keys.Pair pair = Keys.newPair();
    String link = Keys.newLinkKey();
    site.settings = "encryption: {recipients: [" + pair.recipient() + "], link-key: " + link + "}";
    site.begin();
    Path kit = Files.writeString(site.folder.resolve("kit"), pair.identity());
    Path other = Files.writeString(site.folder.resolve("other"), Keys.newPair().identity());

    m1.fireweed("doctor --identity " + kit).says("the identity opens the newest point");
    assertThat(m1.fireweed("doctor --identity " + other).ends(3, "FAILED   backups").text())
        .containsOnlyOnce("cannot decrypt")
        .contains("the key may have been changed", "newest recovery kit", "of that time");
    site.settings = "";
    Files.writeString(kit, pair.identity() + "\n" + link + "\n");
    m1.fireweed("doctor --identity " + kit).ends(3, "FAILED   keys");
    site.repository = "file:" + site.folder.resolve("unmounted/repo");
    m1.fireweed("doctor --identity " + kit).ends(3, "FAILED   store");
  }

  @Test
  @Tag("release")
  void aCommandThatCannotRunIsFoundBeforeAnythingIsStoppedOrRemoved() throws IOException {
    site.begin();
    long third = m3.header().getMemberId();
    site.lose(m3);
    m3.node("join -c " + mistyped(m3))
        .ends(4, Code.WRONG_SETTING, "member.start", "nothing was touched");
    assertThat(m1.ask(EtcdClient::members)).anyMatch(member -> member.getID() == third);

    site.lose(m2);
    m1.node("recover --lost m2,m3 -c " + mistyped(m1)).ends(4, Code.WRONG_SETTING, "member.start");
    assertThat(m1.findPid()).isPresent();
    assertThat(site.plans().all()).isEmpty();

    m1.memberSettings = ", release: 3.6";
    m1.node("recover --timeout 1s")
        .ends(4, Code.WRONG_SETTING, "member.release", "nothing was touched");
    assertThat(m1.findPid()).isPresent();
  }

  private static Path mistyped(Box box) throws IOException {
    return Files.writeString(
        box.home.resolve("mistyped.yaml"),
        Files.readString(box.configure())
            .replaceFirst("start: '[^']*'", "start: 'sytsemctl start etcd'"));
  }

  @Test
  @Tag("release")
  void theBackupsOfAnotherServerWithTheSameFlagsAreNotRecoveredHere() throws IOException {
    String own = m1.id;
    Optional<String> staging = Optional.of("file:" + site.folder.resolve("staging"));
    site.size = 1;
    m1.id = "staging";
    m1.otherRepository = staging;
    site.begin();
    m1.wipe();
    Site.run("rm", "-r", m1.home.resolve("work"));
    site.expectLost("base|segment");
    m1.id = own;
    m1.otherRepository = Optional.empty();
    m1.start();
    site.write("production");
    site.backup(m1);
    m1.wipe();
    m1.otherRepository = staging;

    m1.node("recover").ends(4, "these may be another cluster's", "correct repository");

    m1.otherRepository = Optional.empty();
    m1.node("recover").ends(0);
    assertThat(m1.keys()).containsKey("production").doesNotContainKey("base");
  }

  @Test
  @Tag("release")
  void aMemberThatStopsDuringABackupRunIsNotMisconfigured() throws IOException {
    site.begin();
    Settings settings = m1.settings();
    Settings.Cluster cluster = settings.clusters().getFirst();
    MemberListing seen;
    try (EtcdClient client = EtcdClient.open(cluster.client())) {
      StatusResponse status = client.status(m1.endpoint());
      seen =
          new MemberListing(
              status.getHeader().getClusterId(),
              client.members(),
              List.of(
                  new MemberListing.Answer(
                      m1.endpoint(), status.getHeader().getMemberId(), status.getVersion())));
    }
    m1.kill();

    Machine machine =
        new Machine(m1.id, cluster, settings.member().orElseThrow(), m1.home, Map.of());
    Head head =
        new SettingsCheck(cluster, Optional.of(machine), site.catalog().repository(), List::of)
            .inspect(Head.begin("any", seen.clusterId()), seen);

    assertThat(SettingAlarms.withPending(head)).isEmpty();
  }

  @Test
  @Tag("release")
  void aRecoveryOntoNewMachinesGivesTimeToEditTheEndpoints() throws IOException {
    site.begin();
    site.lose(m2, m3);
    List<Box> recovered = List.of(m1, site.add("m4"), site.add("m5"));
    for (Box box : recovered) {
      box.listed = Optional.of(recovered);
      box.founding = box.listed;
    }
    site.awaitStaleBackup();
    m1.fireweed("recover --lost m2,m3 --members " + site.initialCluster(m1)).ends(0);
    site.onEach(recovered, "recover", 0);
    m1.node("wait --all").ends(0);
    backUpEverywhere(recovered.subList(1, 3));

    m1.listed = Optional.of(site.all());
    String mistake = "cluster.endpoints has no address for m4, m5";
    m1.fireweed("backup").ends(0, mistake);
    monitor().ends(0);

    // Separate machines run in real time, and cannot skip the ten minutes.
    if (site.form == Site.Form.LOOPBACK) {
      site.clock.pass(site.now().plus(Duration.ofMinutes(11)));
      site.backup(m1);
      monitor().ends(3, mistake);
    }
  }

  @Test
  @Tag("release")
  void aBackupRightAfterAnEditMakesTheAgentUseTheNewSettings() throws IOException {
    site.size = 1;
    site.every = "1h";
    site.begin();
    try (LoggedProcess agent = m1.agentProcess()) {
      agent.awaitLog("watching");

      for (String words :
          List.of("user add root:" + Site.PASSWORD, "user grant-role root root", "auth enable")) {
        m1.etcdctl(words).requireSuccess();
      }
      m1.fireweed("backup").ends(4, Code.LOGIN_REFUSED);

      site.clusterSettings = ", user: root, password: " + Site.PASSWORD;
      m1.fireweed("backup").ends(0, "the agent of this machine has made this backup");
    }
  }

  @Test
  @Tag("release")
  void aWipedDiskIsNoWrongSetting() throws IOException {
    site.begin();
    backUpEverywhere(site.all());
    site.lose(m3);
    Eventually.within(Site.PATIENCE, site::lastWords, () -> m3.onMachine("backup").exitCode() == 0);

    assertThat(
            List.of(
                m3.onMachine("doctor").ends(3),
                m1.fireweed("doctor").ends(3),
                m1.fireweed("status").ends(3)))
        .allSatisfy(call ->
            assertThat(call.text())
                .contains(Code.DATA_DIR_EMPTY.tag())
                .doesNotContain(Code.WRONG_SETTING.tag()));
  }
}
