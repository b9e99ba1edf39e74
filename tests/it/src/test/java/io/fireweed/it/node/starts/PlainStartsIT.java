package io.fireweed.it.node.starts;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that are started as they are, with `node start` or behind the guard, where a recovery or
/// a join was due.
@Tag("guards")
@Tag("release")
class PlainStartsIT extends Scenarios {
  /// Only the disk of `m1` has the key `paid`; `m2` is wiped, and `m3` is behind.
  private void leaveOneCopy() throws IOException {
    site.begin();
    m3.kill();
    m1.put("paid");
    m1.noteCommitted();
    m1.kill();
    m2.wipe();
    site.awaitStaleBackup();
  }

  @Test
  void anEmptyMemberIsNotStartedForAClusterThatHasBackups() throws IOException {
    leaveOneCopy();

    m2.node("start --timeout 5s").ends(4, "node join", "node recover");
    assertThat(m2.findPid()).isEmpty();
  }

  @Test
  @Tag("soak")
  void theGuardRefusesAnEmptyMemberThatWasBackedUpUntilItIsAddedAnew() throws IOException {
    site.begin();
    site.backup(m2);
    long id = m2.header().getMemberId();
    m2.wipe();
    m2.node("guard").ends(4, Code.DATA_DIR_EMPTY, "node join");
    m2.fireweed("doctor").ends(3, "FAILED   guard");

    site.repository = "file:" + Files.createFile(site.folder.resolve("away"));
    m2.node("guard").ends(4, Code.DATA_DIR_EMPTY);
    for (KeptHead kept : KeptHead.all(m2.home.resolve("work"), _ -> {})) {
      Files.writeString(kept.folder().resolve(Head.NAME), "cut");
    }
    m2.node("guard").ends(0, Code.CHECK_SKIPPED, "record of its last backup");
    site.repository = "file:" + site.store();
    new LocalDisk().deleteTree(m2.home.resolve("work"));
    m2.id = "reinstalled";
    m2.node("guard").ends(4, Code.DATA_DIR_EMPTY);

    m1.removeMember(id);
    m2.node("guard").ends(4, Code.DATA_DIR_EMPTY);
    m1.ask(client ->
        client.ask(
            Rpc.MEMBER_ADD,
            MemberAddRequest.newBuilder().addPeerURLs(m2.peerUrl).setIsLearner(true).build()));
    m2.node("guard").ends(0);
  }

  @Test
  @Tag("soak")
  void onlyTheNewestBackupTellsWhereAMemberHasItsData() throws IOException {
    site.begin();
    Path old = m1.data;
    m1.kill();
    m1.data = Files.move(old, old.resolveSibling("moved"));
    m1.configuredData = Optional.of(old);
    m1.node("guard").ends(4, "correct member.data-dir");
    m1.start();
    m1.header();
    m1.id = "renewed";
    m1.fireweed("backup").ends(0, "member.data-dir");
    m1.kill();
    new LocalDisk().deleteTree(m1.home.resolve("work"));

    m1.node("guard").ends(0);
  }

  @Test
  void theForceFlagIsRefusedWithoutAQuorumTooAndLeavesNoPlan() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.startWords = " --force-new-cluster";

    m1.node("start").ends(4, Code.WRONG_SETTING, "--force-new-cluster");
    m1.node("recover").ends(4, Code.WRONG_SETTING, "--force-new-cluster");
    assertThat(m1.findPid()).isEmpty();
    assertThat(site.plans().all()).isEmpty();
  }

  @Test
  void aMemberThatIsAddedToAForcedOneStartsAlthoughNobodyCanLogIn() throws IOException {
    site.begin();
    site.backup(m2);
    for (String words : List.of("user add root:x", "user grant-role root root", "auth enable")) {
      etcdctl(words);
    }
    site.clusterSettings = ", user: 'root:x'";
    m2.wipe();
    m2.node("guard").ends(4, Code.DATA_DIR_EMPTY);
    // Without a quorum nobody can log in, and the peer port of m1 still has the member list.
    m3.kill();
    m2.node("guard").ends(4, Code.DATA_DIR_EMPTY);
    site.all().forEach(Box::kill);
    site.etcdFlags = "--force-new-cluster";
    m1.start();
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () ->
            Site.succeeds(
                m1.kind.programs().etcdctl()
                    + " --endpoints "
                    + m1.clientUrl
                    + " --user root:x member add m2 --peer-urls "
                    + m2.peerUrl));

    m2.node("guard").ends(0);
  }

  private void etcdctl(String words) {
    Site.run(
        Stream.concat(
                Stream.of(m1.kind.programs().etcdctl(), "--endpoints", m1.clientUrl),
                Stream.of(words.split(" ")))
            .toArray());
  }

  @Test
  void theOldMembersAreNotStartedBesideAClusterThatWasRestoredByHand() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    Path restored = site.folder.resolve("restored");
    m3.fireweed(
            "restore "
                + site.repository
                + "@latest --members m3="
                + m3.peerUrl
                + " --output-dir "
                + restored)
        .ends(0);
    m3.putBack(restored.resolve("m3"));
    m3.node("start").ends(0);
    m3.put("new");

    m1.node("start --timeout 5s").ends(4, "which is in cluster.endpoints", "node join");
    site.backup(m3);
    m3.kill();
    m1.node("start --timeout 5s").ends(4, "a restored cluster has taken", "--history");
    m1.node("start --timeout 5s --history typo").ends(4, "a restored cluster has taken");
    assertThat(m1.findPid()).isEmpty();
  }

  @Test
  void aWaitWarnsOfAnotherClusterAtAnEndpoint() throws IOException {
    site.begin();
    m3.wipe();
    site.etcdFlags = "--initial-cluster m3=" + m3.peerUrl;
    m3.start();
    m3.header();

    m1.node("wait").ends(0, Code.TWO_CLUSTERS);
  }

  @Test
  void theDirectoryOfAnotherMemberIsNotStarted() {
    site.begin();
    List.of(m2, m3).forEach(Box::kill);
    m3.putBack(m2.image("copy"));

    m3.node("start --timeout 5s").ends(4, Code.WRONG_MACHINE, "of m2");
    assertThat(m3.findPid()).isEmpty();
  }

  @Test
  void aLoneMemberOfARecoveredClusterIsNotTakenForTheWholeCluster() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    site.recover();
    m1.node("wait --all").ends(0);
    m1.kill();
    m2.put("paid");
    m2.noteCommitted();
    site.all().forEach(Box::kill);
    m1.force();
    m1.header();

    m1.node("wait --all --timeout 1s").ends(6, "is the only voter", "node recover");
    m1.node("wait").ends(0, Code.FORCED_MEMBER);
    m1.kill();
    m1.node("start --timeout 5s").ends(4, Code.FORCED_MEMBER);
    assertThat(m1.findPid()).isEmpty();
    m1.node("start --accept-other-history").ends(0);
    m1.kill();
    site.finish(
        List.of(m1.node("recover --directory ignore"), m2.node("recover"), m3.node("recover")), 0);
    assertThat(m1.keys()).containsKey("paid");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCopyOfAClusterOfOneIsNotTakenWhileTheOriginalRuns(boolean hasWritten) {
    site.size = 1;
    site.begin();
    m1.kill();
    m2.putBack(m1.image("copy"));
    m1.start();
    m1.put(hasWritten ? new String[] {"paid"} : new String[0]);
    m1.header();
    m2.start();
    m2.header();

    m2.node("wait --timeout 1s").ends(6, "two clusters with one id");
  }

  @Test
  void aMistypedDataDirectoryKeepsNoMemberDown() {
    site.begin();
    m1.kill();
    m1.configuredData = Optional.of(m1.home.resolve("typo"));
    m1.node("guard").ends(0);
  }

  @Test
  @Tag("soak")
  void aDirectoryIsNotStartedInAClusterThatLacksItsUsers() throws IOException {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    m1.addUser("hired");
    m1.noteCommitted();
    startOldCopies(images);
    IntStream.range(0, 30).forEach(_ -> m2.noteCommitted());

    m1.node("start --timeout 5s").ends(4, "has changes of users or roles that the cluster lacks");
    assertThat(m1.findPid()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "join", "join --directory ignore"})
  @Tag("soak")
  void aMemberIsNotStartedWithTheForceFlagBesideAQuorum(String verb) {
    site.begin();
    m3.kill();
    m1.header();
    m3.startWords = " --force-new-cluster";

    m3.node(verb).ends(4, Code.WRONG_SETTING, "--force-new-cluster in member.start");
    assertThat(m3.findPid()).isEmpty();
    m3.startWords = "";
    m3.node(verb).ends(0);
    site.requireOneCluster(site.all());
  }

  @Test
  void theMembersOfANewClusterAreStartedEmpty() {
    m1.fireweed("init").ends(0);
    site.onEach(site.all(), "start", 0);
  }

  @Test
  @Tag("soak")
  void aDirectoryIsNotStartedInAClusterThatLacksItsWrites() throws IOException {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    m1.put("paid");
    m1.noteCommitted();
    startOldCopies(images);
    IntStream.range(0, 30).forEach(_ -> m2.put("other"));

    m1.node("start --timeout 5s").ends(4, Code.DATA_DIR_HAS_MORE_WRITES, "fireweed salvage");
    assertThat(m1.findPid()).isEmpty();
  }

  @Test
  void aMemberIsRestartedBesideTheOthers() {
    site.begin();
    site.write("unsaved");
    long before = snapshotCount();
    assertThat(before).as("for the first base").isPositive();
    m1.node("stop").ends(0);
    site.write("meanwhile");

    m1.node("start").ends(0);
    assertThat(snapshotCount()).isEqualTo(before);
    m1.node("stop").ends(0);
    site.write("compacted");
    m2.compact();
    m1.node("start").ends(0);
    site.requireOneCluster(site.all());
  }

  private long snapshotCount() {
    return site.all().stream()
        .flatMap(box -> box.log().lines())
        .filter(line -> line.contains("sending database snapshot"))
        .count();
  }

  private void reportAndCancel() throws IOException {
    m1.node("recover --lost m2,m3").says("reports of").abandon();
    m1.fireweed("recover cancel").ends(0);
  }

  @Test
  @Tag("soak")
  void theGuardRefusesAnEmptyMemberAfterADiskHasReportedLaterWrites() throws IOException {
    leaveOneCopy();
    reportAndCancel();

    m2.node("guard").ends(4, "has reported", "node recover");
    m3.node("guard").ends(0);
    site.repository = "file:" + Files.createFile(site.folder.resolve("away"));
    m2.node("guard").ends(4);

    site.repository = "file:" + site.store();
    List.of(m1, m3).forEach(Box::start);
    m1.header();
    site.backup(m2);
    m2.node("guard").ends(0);
  }

  @Test
  @Tag("soak")
  void aDamagedReportDoesNotBlindTheGuard() throws IOException {
    leaveOneCopy();
    reportAndCancel();
    Files.writeString(site.store().resolve(site.plan().path(Step.REPORT, "m1")), "damaged");
    m2.node("guard").ends(4, "has reported");
    Files.move(
        site.store().resolve(site.plan().path(Step.CANCELLED, "")),
        site.folder.resolve("cancelled"));

    m3.node("guard").ends(4, "counts on its member being stopped");
  }

  @Test
  void aClusterThatLacksWhatADiskHasReportedIsNotTaken() throws IOException {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    m1.put("paid");
    m1.noteCommitted();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    reportAndCancel();
    m1.wipe();
    startOldCopies(images);
    IntStream.range(0, 30).forEach(_ -> m2.noteCommitted());

    m2.node("wait --timeout 1s").ends(6, "has reported revision 10");
    m2.put("x", "y");
    m1.node("join").ends(4, "has reported revision 10");
    site.backup(m1);
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    assertThat(site.onEach(site.all(), "recover", 3)).contains("has reported revision 10");
  }

  @Test
  void anOldLogIsNotStartedAmongMembersThatEtcdHasRestored() {
    site.begin();
    Path snapshot = site.folder.resolve("snapshot.db");
    Site.run(
        m1.kind.programs().etcdctl(), "snapshot", "save", snapshot, "--endpoints", m1.clientUrl);
    site.all().forEach(Box::kill);
    for (Box box : List.of(m1, m2)) {
      box.wipe();
      Site.run(
          box.kind.programs().etcdutl().orElse(box.kind.programs().etcdctl()),
          "snapshot",
          "restore",
          snapshot,
          "--name=" + box.name,
          "--data-dir=" + box.data,
          "--initial-cluster=" + site.initialCluster(box),
          "--initial-advertise-peer-urls=" + box.peerUrl);
      box.start();
    }
    m1.put("new");

    m3.node("start --timeout 5s").ends(4, "another raft log", "node join");
    assertThat(m3.findPid()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "join"})
  void aMemberThatComesUpForcedIsNotCalledIn(String verb) {
    site.begin();
    m3.kill();
    m1.header();
    site.etcdFlags = "--force-new-cluster";

    Call call = m3.node(verb + " --timeout 2m");
    Eventually.within(
        Site.PATIENCE, site::lastWords, () -> m3.findPid().isPresent() || call.hasEnded());
    // They end by themselves, once it has told them that they were removed.
    List.of(m1, m2).forEach(Box::kill);

    call.ends(4, Code.FORCED_MEMBER, "cluster of one", "--force-new-cluster");
  }

  @Test
  void theBackupsOfTheSecondRepositoryCountAgainstAnEmptyStart() throws IOException {
    site.second = Optional.of("file:" + site.folder.resolve("second"));
    leaveOneCopy();
    new LocalDisk().deleteTree(site.store());

    m2.node("start --timeout 5s").ends(4, Code.DATA_DIR_EMPTY);
  }

  @Test
  void aDirectoryThatWasMovedAsideKeepsNoMemberFromRestarting() throws IOException {
    site.begin();
    m2.kill();
    m1.put("given up");
    m1.noteCommitted();
    m3.header();
    List.of(m1, m3).forEach(Box::kill);
    m2.force();
    Files.move(m1.data, m1.data.resolveSibling("data.left"));
    m1.node("join --directory ignore --peer-urls " + m1.peerUrl).ends(0);
    m3.node("join --directory ignore --peer-urls " + m3.peerUrl).ends(0);
    site.expectLost("given up");

    m1.node("stop").ends(0);
    m2.header();
    m1.node("start").ends(0);
  }

  /// etcd 3.7 takes its members from the db, so it finds no quorum with this one.
  @Test
  void aDbFromBeforeARecoveryIsNotTheRecoveredCluster() throws IOException {
    anew(Kind.GO_3_4);
    site.size = 1;
    site.begin();
    Path nightly = site.folder.resolve("nightly.db");
    m1.etcdctl("snapshot save " + nightly).requireSuccess();
    site.write("paid");
    site.backup();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    m1.kill();
    Files.copy(nightly, m1.db(), StandardCopyOption.REPLACE_EXISTING);

    m1.node("start --timeout 5s").ends(4, "from before");
    assertThat(m1.findPid()).isEmpty();

    m1.start();
    m1.header();
    m1.node("wait --all --timeout 1s").ends(6, "from before");
    m1.fireweed("doctor").ends(3, "from before");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("soak")
  void anOldCopyOfALoneMemberIsNotStartedBelowWhatIsWithinReach(boolean isSaved)
      throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path copy = m1.image("old");
    m1.start();
    site.write("paid");
    if (isSaved) {
      site.backup();
    }
    m1.kill();
    Files.move(m1.data, isSaved ? site.folder.resolve("far") : m1.data.resolveSibling("data.bak"));
    Files.move(copy, m1.data);

    m1.node("start --timeout 5s")
        .ends(4, isSaved ? "they reach revision 13" : "data.bak is at revision 13");

    assertThat(m1.findPid()).isEmpty();
    m1.node("start --accept-other-history").ends(0);
    site.expectLost("paid");
  }

  @Test
  void neitherOfTwoClustersIsTakenThatBothFitTheBackups() {
    site.begin();
    m3.kill();
    restorePoint("@latest", List.of(m3));
    m3.header();
    site.write("paid", List.of(m1, m2));

    m3.node("wait --timeout 2s").ends(6, "fits the backups as well");
    m1.node("wait --timeout 2s").ends(6, "fits the backups as well");
    m3.node("join").ends(4, Code.TWO_CLUSTERS);
    m3.kill();
    m1.node("wait").ends(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRestoredDbIsNotStartedOnTheOldLog(boolean isLogApart) {
    site.size = 1;
    if (isLogApart) {
      m1.keepWalApart();
    }
    site.begin();
    Path snapshot = site.folder.resolve("snapshot.db");
    Path restored = site.folder.resolve("restored");
    m1.etcdctl("snapshot save " + snapshot).requireSuccess();
    site.write("paid");
    m1.noteCommitted();
    m1.etcdutl("snapshot restore %s --data-dir %s".formatted(snapshot, restored));
    m1.kill();
    String part = isLogApart ? "member" : "member/snap/db";
    Site.run("rm", "-r", m1.data.resolve(part));
    Site.run("mv", restored.resolve(part), m1.data.resolve(part));

    m1.node("start").ends(4, "beside the old log", "move " + m1.data.resolve(part) + " to");

    assertThat(m1.findPid()).isEmpty();
    Site.run("rm", "-r", m1.data.resolve(part));
    m1.node("recover").ends(0);
    assertThat(m1.keys()).containsAllEntriesOf(site.acknowledged);
  }

  @Test
  @Tag("soak")
  void aRestoredClusterIsNotTakenWhileAnOldMemberShowsLaterWrites() {
    site.begin();
    site.write("paid");
    site.lose(m1, m2);
    restorePoint("@latest", List.of(m1));
    m1.header();

    m1.node("wait --timeout 2s").ends(6, m3.clientUrl, "at revision 13", "only up to 9");
    m2.node("join --peer-urls " + m2.peerUrl).ends(4, m3.clientUrl, "only up to 9");
  }

  @Test
  void aForcedMemberIsNotStartedAloneWhereTheBackupsSawOthers() {
    forceALaggingMember(other -> other.put("paid"));
    m1.etcdctl("defrag").requireSuccess();
    m1.kill();

    Call refused = m1.node("start").ends(4, Code.FORCED_MEMBER, "saw m1, m2, m3");

    assertThat(m1.findPid()).isEmpty();
    m1.follow(refused, "node start --accept-other-history").ends(0);
    site.expectLost("paid");
  }

  @Test
  void aStepBackThatWasCancelledIsNotStarted() {
    site.size = 1;
    site.begin();
    site.write("paid");
    m1.kill();
    m1.fireweed("recover --at rev:5").ends(0);
    site.etcdFlags = "--no-such-flag";
    m1.node("recover --timeout 20s").ends(6, "starting m1");
    site.etcdFlags = "";
    m1.fireweed("recover cancel").ends(0);

    Call refused = m1.node("start").ends(4, "which went back in time for it, was cancelled");

    m1.follow(refused, "node recover").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  @Tag("soak")
  void aRestoredClusterIsNotTakenWhileItsOriginServesAtAnotherAddress() {
    site.size = 1;
    site.begin();
    restore(site.repository, List.of(m2));
    m2.header();

    m2.node("wait --all --timeout 2s").ends(6, m1.clientUrl, "still takes writes");
    m2.node("join").ends(4, m1.clientUrl, "still takes writes");
    m2.kill();
    m2.node("start").ends(4, m1.clientUrl, "still takes writes");
    m1.kill();
    m2.node("start").ends(0);
  }

  @Test
  @Tag("soak")
  void machinesThatHaveEachRestoredOnlyThemselvesStartOneClusterAtMost() {
    site.begin();
    site.all().forEach(Box::wipe);
    for (Box box : List.of(m1, m2)) {
      restore(site.repository, List.of(box));
      box.put("of-" + box.name);
      box.kill();
    }

    m2.node("start").ends(4, "was restored from the same backups");

    assertThat(m2.findPid()).isEmpty();
  }

  @Test
  @Tag("soak")
  void aRestoredClusterIsNotStartedBesideTheSuccessorOfItsOrigin() {
    site.size = 1;
    site.begin();
    m1.kill();
    m1.node("recover").ends(0);
    site.backup(m1);
    restorePoint("@rev:5", List.of(m2));
    m2.header();
    m2.kill();

    m2.node("start").ends(4, m1.clientUrl, "still takes writes");
  }

  @Test
  @Tag("soak")
  void membersThatTheBackupsSawForcedOutAreNotStarted() {
    site.begin();
    site.all().forEach(Box::kill);
    m1.force();
    m1.header();
    m1.fireweed("backup").exitCode();
    m1.put("paid");
    m1.kill();

    m2.node("start --timeout 5s").ends(4, Code.DATA_DIR_OUTDATED, "only m1", "m2 was removed");

    assertThat(m2.findPid()).isEmpty();
  }
}
