package io.fireweed.it.node.restores;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.fault.Code;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.SuccessorScenarios;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `fireweed accept` makes the running cluster the successor of the backups that it contradicts.
@Tag("guards")
@Tag("gate")
class AcceptIT extends SuccessorScenarios {
  /// Leaves a cluster of one at revision 2, whose backups reach revision 9.
  private void beginAndWipe() {
    site.size = 1;
    site.etcdFlags = "--heartbeat-interval 10 --election-timeout 100";
    site.begin();
    wipe();
  }

  private void wipe() {
    m1.wipe();
    m1.start();
    m1.put("wiped");
    site.forgetAllBut(Map.of("wiped", "v"));
  }

  private void restartTheFirst(Optional<String> peerListen) {
    m1.kill();
    m1.peerListen = peerListen;
    m1.start();
    m1.header();
  }

  private List<String> files() throws IOException {
    return site.catalog().repository().store().list("").stream()
        .map(ObjectStore.Entry::name)
        .toList();
  }

  @Tag("release")
  @Test
  void aWipedClusterIsAcceptedByTheHintsAndThatIsTakenBack() throws IOException {
    beginAndWipe();
    Call alarm = m1.fireweed("backup").ends(3);
    assertThat(alarm.text()).doesNotContain("expire", "cluster.name");
    List<String> before = files();

    Call preview = m1.follow(alarm, "accept").ends(0, "8, in revisions 2 to 9", "segment");
    m1.fireweed("ls @latest").ends(4);
    Call done = m1.follow(preview, "accept --confirm").ends(0);

    assertThat(files()).containsAll(before);
    m1.fireweed("ls @latest").ends(0, "wiped");
    m1.fireweed("get @pin:given-up-1-1 last").ends(0, "segment");
    m1.fireweed("accept --confirm").ends(0, "no history contradicts it");
    Call undo = m1.follow(done, "accept --undo").ends(0);
    m1.fireweed("points --max-age 1h").ends(0);

    m1.follow(undo, "accept --undo --confirm").ends(0);

    m1.fireweed("ls @latest").ends(4);
    m1.fireweed("points --max-age 1h").ends(3, "fireweed accept");
    m1.fireweed("accept --undo --confirm").ends(5);
  }

  @Tag("release")
  @ParameterizedTest
  @ValueSource(strings = {FIRST_TOKEN, "new"})
  void anOldSnapshotIsAcceptedForThreeAgentsWithoutTheIdentity(String token) throws IOException {
    encrypt();
    beginWithAgents();
    Path file = site.folder.resolve("old.db");
    m1.etcdctl("snapshot save " + file).requireSuccess();
    m1.lockAndUnlock(20);
    m1.put("paid");
    site.all().forEach(site::backup);
    Instant then = site.now();
    restoreByEtcd(file, token, site.all());
    site.expectLost("paid");
    agents.forEach(agent -> agent.awaitLog(Code.CLUSTER_CONTRADICTS_BACKUPS.tag()));

    site.all().forEach(box -> box.fireweed("backup").ends(3));
    m1.fireweed("points --max-age 1h").ends(3, Code.SEVERAL_HISTORIES);
    m1.fireweed("accept" + identity).ends(0, "41, in revisions 10 to 50", "paid");
    assertThat(
            m2.fireweed("accept --confirm").ends(0, "up to revision 50", "add --identity").text())
        .containsOnlyOnce("gives up");

    requireQuiet();
    m1.fireweed("ls @pin:given-up-1-1" + identity).ends(0, "paid");
    m1.fireweed("ls @" + then + identity).ends(0, "paid");
    requireOperable(m2, m3);
  }

  @Tag("release")
  @Test
  void aForcedMemberIsAcceptedOnceTheOthersAreStopped() throws IOException {
    forceALaggingMember(box -> {
      box.put("paid");
      site.backup(box);
    });
    // The others would end if they heard from it that they are removed.
    restartTheFirst(Optional.of("http://127.0.0.1:" + FreePorts.one()));
    List.of(m2, m3).forEach(Box::start);
    m2.header();
    m1.fireweed("accept --confirm").ends(4, "another quorum answers");
    site.kill(List.of(m2, m3));
    restartTheFirst(Optional.empty());
    m2.fireweed("backup").ends(3);

    m1.fireweed("accept --confirm").ends(0, "1, in revisions 10 to 10", "paid");

    site.all().forEach(site::backup);
    m1.fireweed("ls @latest").ends(0, "forced-7");
    for (Box box : List.of(m2, m3)) {
      box.node("join --peer-urls " + box.peerUrl).ends(4, "--directory ignore");
      box.node("join --directory ignore --peer-urls " + box.peerUrl).ends(0);
    }
    site.forgetAllBut(m1.keys());
    requireQuiet();
    requireOperable(m1, m2, m3);
  }

  @Tag("release")
  @Test
  void bothRepositoriesAcceptAndTakeBackTogether() throws IOException {
    addSecondRepository();
    beginAndWipe();

    assertThat(
            m1.fireweed("accept --confirm -w json")
                .ends(0)
                .text()
                .lines()
                .filter(line -> line.startsWith("{")))
        .hasSize(2)
        .allSatisfy(line ->
            assertThat(line)
                .contains(
                    "\"changed\":true",
                    "\"first_revision\":2",
                    "\"writes\":8",
                    "\"pin\":\"given-up-1-1\""));
    m1.fireweed("accept --undo --confirm -w json").ends(0, "\"changed\":true");
    m1.fireweed("ls @latest").ends(4);
    m1.fireweed("ls @latest --second-repository").ends(4);
    m1.fireweed("accept --confirm").ends(0);

    requireQuiet();
    m1.fireweed("extract @latest --output " + site.folder.resolve("s.db")).ends(0);
    requireOperable(m1);
  }

  @Tag("release")
  @Test
  void aRepositoryThatIsAwayAcceptsLater() throws IOException {
    addSecondRepository();
    beginAndWipe();
    Path away = Files.move(site.folder.resolve("far"), site.folder.resolve("away"));

    m1.fireweed("accept --confirm").ends(6, "the other repository is left out");

    m1.fireweed("ls @latest").ends(0, "wiped");
    Files.move(away, site.folder.resolve("far"));
    m1.follow(m1.follow(m1.fireweed("backup").ends(3), "accept").ends(0), "--confirm").ends(0);
    requireQuiet();

    m1.fireweed("accept --undo --confirm").ends(0);
    m1.fireweed("ls @latest").ends(4);
    m1.fireweed("ls @latest --second-repository").ends(4);
  }

  @Tag("release")
  @Test
  void thePinHasWritesThatOnlyTicksHold() throws IOException {
    site.size = 1;
    site.every = "1h";
    encrypt();
    m1.start();
    long first = site.write("base");
    agents.add(m1.agent());
    agents.getFirst().awaitWatching(first);
    site.backup();
    agents.getFirst().await(RunningAgent.stored(site.write("ticked")));
    m1.kill();
    stopAgents();
    wipe();

    m1.fireweed("accept --confirm").ends(0);

    m1.fireweed("expire --keep-last 1 --now --confirm").ends(0);
    m1.fireweed("get @pin:given-up-1-1 last" + identity).ends(0, "ticked");
    requireQuiet();
  }

  @Tag("soak")
  @Test
  void theNextWipeIsAnAlarmAgain() {
    beginAndWipe();
    m1.fireweed("accept --confirm").ends(0);
    requireQuiet();

    wipe();

    m1.fireweed("backup").ends(3);
    m1.fireweed("ls @latest").ends(4);
    m1.fireweed("accept --confirm").ends(0, "given-up-2-1");
    requireQuiet();
  }

  @Tag("release")
  @Test
  void aClusterThatWasGivenUpCountsAgainWhenItIsSavedAgain() {
    site.size = 1;
    site.begin();
    m2.start();
    m2.put("other");
    m2.fireweed("accept --confirm").ends(4, "another quorum answers", m1.endpoint().toString());
    m1.fireweed("ls @latest").ends(0);
    m1.kill();
    m2.fireweed("accept --confirm").ends(0);
    m1.node("start").ends(4);

    m1.start();
    m1.header();

    m1.fireweed("backup").ends(3, "fireweed accept");
    m1.fireweed("ls @latest").ends(4);
    m2.kill();
    m1.fireweed("accept --confirm").ends(0);
    site.expectLost("other");
    requireQuiet();
  }

  @Tag("release")
  @Test
  void aSilentClusterThatWasJustBackedUpIsNotGivenUp() {
    site.size = 1;
    site.every = "1h";
    site.begin();
    m1.kill();
    m1.fireweed("accept").ends(6, "no cluster with a quorum");
    m2.start();
    m2.header();

    m2.fireweed("accept --confirm").ends(4, "is still backed up", m1.id);

    m1.fireweed("ls @latest").ends(4);
  }

  @Tag("release")
  @Test
  void productionIsAcceptedOverARehearsalThatHadReplacedIt() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    restore(site.repository, List.of(m2));
    m2.put("rehearsed");
    site.backup(m2);
    m2.wipe();
    m1.start();
    m1.header();

    m1.fireweed("accept --confirm").ends(0, "rehearsed");
    site.expectLost("rehearsed");

    requireQuiet();
    m1.fireweed("doctor").ends(0);
    m1.wipe();
    site.awaitStaleBackup();
    // Fencing stays: a silent address of the last day counts as alive.
    m1.node("recover --lost " + m2.clientUrl.replace("http://", "")).ends(0);
    site.requireRecovered();
  }

  @Tag("release")
  @Test
  void aRestoreThatLacksLaterWritesIsAccepted() {
    site.size = 1;
    site.begin();
    restoreDirectories("@latest", List.of(m2));
    m1.addUser("ann");
    site.write("paid");
    site.backup();
    m1.wipe();
    m2.start();
    m2.header();

    m2.fireweed("accept --confirm").ends(0, "paid", "users or roles differ");
    site.expectLost("paid");

    m2.fireweed("points --max-age 1h").ends(0);
    m2.node("wait --all").ends(0);
    m2.fireweed("extract @latest --output " + site.folder.resolve("s.db")).ends(0);
  }

  @Tag("release")
  @Test
  void noPlanIsOverruled() throws IOException {
    site.size = 1;
    site.begin();
    planForAll();
    wipe();
    m1.fireweed("accept --confirm").ends(4, "is open", "recover cancel");
    m1.wipe();
    site.recover();
    site.backup();

    wipe();

    m1.fireweed("accept --confirm").ends(4, "the guard refuses");
    m1.node("guard").ends(4);
  }
}
