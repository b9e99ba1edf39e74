package io.fireweed.it.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// That a restore or a plan has once made a cluster does not make it the right one for ever.
@Tag("guards")
@Tag("release")
class FormerClustersIT extends Scenarios {
  private void recoverAlone() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
  }

  @Test
  void aRecoveredClusterThatARestoreHasReplacedIsNotTaken() throws IOException {
    recoverAlone();
    site.backup();
    m1.kill();
    site.awaitStaleBackup();
    restore(site.repository, List.of(m2));
    m2.put("paid");
    site.backup(m2);
    m2.node("wait --all").ends(0);
    m1.start();
    m1.header();
    m1.node("wait --all --timeout 1s").ends(6, "another cluster id");
    m1.fireweed("backup").exitCode();
    m1.node("wait --all --timeout 1s").ends(6, "for the cluster of the backups");
  }

  @Test
  @Tag("soak")
  void aBackupDoesNotMakeAnOutdatedRestoreRight() throws IOException {
    site.size = 1;
    site.begin();
    Path out = m1.home.resolve("out");
    m1.fireweed("restore @latest --members m1=" + m1.peerUrl + " --output-dir " + out).ends(0);
    site.write("paid");
    site.backup();
    m1.putBack(out.resolve("m1"));
    m1.start();
    m1.header();
    m1.fireweed("backup").ends(3);
    m1.node("wait --all --timeout 1s").ends(6, "gone on to 13");
  }

  @Test
  void anAbandonedClusterIsNeitherTakenNorRecovered() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --at rev:5").ends(0);
    m1.node("recover").ends(0);
    site.backup();
    String history = site.plan().definition().history();
    m1.kill();
    m1.fireweed("recover cancel --lost m1").ends(0);
    m1.start();
    m1.header();
    m1.node("wait --all --timeout 1s").ends(6, "given up");
    m1.wipe();
    site.awaitStaleBackup();
    m1.fireweed(
            "restore @latest --dry-run --members m1=%s --output-dir %s"
                .formatted(m1.peerUrl, m2.data))
        .ends(3, "given up", "--history " + history);
    m1.node("recover").ends(4, "given up", "--history " + history);
    m1.node("recover --history " + history).ends(0);
    assertThat(m1.keys()).containsAllEntriesOf(site.acknowledged);
    site.requireBackupsGoOn();
    m1.node("wait --all --history " + history).ends(0);
  }

  @Test
  void aFounderThatWasPutBackIsNotJoinedWhileItsPlanIsOpen() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    m1.node("restore --lost m2,m3").ends(0);
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    site.write("paid", List.of(m1));
    site.backup(m1);
    m1.putBack(image);
    m1.start();
    m1.header();
    m1.node("wait --timeout 1s").ends(6, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m2.node("join").ends(4, Code.CLUSTER_CONTRADICTS_BACKUPS);
  }

  @Test
  @Tag("soak")
  void anOldCopyThatLacksOnlyUsersIsNotTaken() {
    site.size = 1;
    m1.kind = Kind.GO_FROM_3_5;
    site.begin();
    m1.addUser("first");
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    m1.addUser("hired");
    site.backup();
    m1.putBack(image);
    m1.start();
    IntStream.range(0, 30).forEach(_ -> m1.noteCommitted());
    m1.node("wait --all --timeout 1s").ends(6, "users or roles");
  }

  @Test
  void aForcedClusterThatHasCompactedTheBackupsIsNotTakenUnseen() {
    site.begin();
    m1.kill();
    m2.put("paid");
    site.backup(m2);
    site.lose(m2, m3);
    m1.force();
    m1.lockAndUnlock(10);
    m1.put("last");
    m1.compact();
    m1.node("wait --all --timeout 1s").ends(6, "--force-new-cluster");
  }

  @Test
  @Tag("soak")
  void aPlanThatARestoreHasOvertakenDoesNotReplaceThatCluster() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    m1.fireweed("recover --founder m1").ends(0);
    m2.listed = Optional.of(List.of(m2));
    restore(site.repository, List.of(m2));
    m2.put("paid");
    m2.kill();
    m1.node("restore --lost m2,m3").ends(4, "was restored since", "recover cancel");
  }

  @Test
  void aLaterTrialRestoreDoesNotHideTheClusterThatHasOvertakenAPlan() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    site.recover();
    site.backup();
    // As if its command had been killed after the start.
    Files.delete(site.store().resolve(site.plan().path(Step.IN, "m1")));
    site.all().forEach(Box::kill);
    m2.listed = Optional.of(List.of(m2));
    restore(site.repository, List.of(m2));
    m2.put("paid");
    site.backup(m2);
    m2.kill();
    m1.node("recover --timeout 5s").ends(4, "was restored since");

    m3.fireweed(
            "restore @latest --members m3=%s --output-dir %s"
                .formatted(m3.peerUrl, m3.home.resolve("trial")))
        .ends(0);

    m1.node("recover --timeout 5s").ends(4, "was restored since");
  }

  @Test
  void theBackupsUnderAFormerNameAreNotTheNewest() throws IOException {
    site.size = 1;
    site.begin();
    site.write("paid");
    Path renamed = m1.home.resolve("renamed.yaml");
    Files.writeString(
        renamed,
        Files.readString(m1.configure())
            .replace("name: prod", "name: live")
            .replace("work-dir: work", "work-dir: other"));
    m1.fireweed("backup -c " + renamed).ends(0);
    m1.wipe();
    m1.start();
    m1.header();
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(4, "seems to go on as live");
    m1.fireweed("recover").ends(0);
    m1.node("recover").ends(3, "seems to go on as live");
  }

  @Test
  @Tag("soak")
  void aSplitIsFoundWhereTheBackupsSawMembersThoughNoConfigurationListsThem() {
    site.begin();
    long first = m1.header().getMemberId();
    m1.kill();
    m2.removeMember(first);
    List.of(m2, m3).forEach(Box::header);
    // They would tell it that it was removed.
    List.of(m2, m3).forEach(box -> box.signal("STOP"));
    m1.force();
    List.of(m2, m3).forEach(box -> box.signal("CONT"));
    List.of(m2, m3).forEach(Box::header);
    m1.listed = Optional.of(List.of(m1));
    m2.listed = Optional.of(List.of(m2, m3));

    for (Box box : List.of(m1, m2)) {
      box.node("wait --all --timeout 1s").ends(6, "two clusters with one id");
      box.node("join").ends(4, "two clusters with one id");
    }

    m1.kill();
    m2.node("wait --all").ends(0);
  }

  @Test
  @Tag("soak")
  void anOldSnapshotThatEtcdutlHasBumpedPastTheBackupsIsNotTheirCluster() {
    site.size = 1;
    m1.kind = Kind.GO_FROM_3_5;
    site.begin();
    Path snapshot = site.folder.resolve("snapshot.db");
    Site.run(
        m1.kind.programs().etcdctl(), "snapshot", "save", snapshot, "--endpoints", m1.clientUrl);
    m1.put("paid");
    site.backup();
    m1.wipe();
    Site.run(
        m1.kind.programs().assumeEtcdutl(),
        "snapshot",
        "restore",
        snapshot,
        "--name=m1",
        "--data-dir=" + m1.data,
        "--initial-cluster=m1=" + m1.peerUrl,
        "--initial-advertise-peer-urls=" + m1.peerUrl,
        "--bump-revision=1000000",
        "--mark-compacted");
    m1.start();
    // Its raft index passes that of the backups.
    IntStream.range(0, 40).forEach(_ -> m1.noteCommitted());

    m1.node("wait --all --timeout 1s").ends(6, "as after a restore with a bump");
    m1.fireweed("backup").ends(3);
    m1.fireweed("ls @latest").ends(4);
  }

  /// The command line of the last outage is at hand in the next one.
  @Test
  void aHistoryThatWasRecoveredIsNotRecoveredAgainByItsName() throws IOException {
    site.size = 1;
    site.begin();
    String old = "--history " + site.catalog().folders().getFirst().id();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover " + old).ends(0);
    site.write("afterwards");
    site.backup();
    m1.wipe();
    site.awaitStaleBackup();

    m1.node("recover " + old).ends(4, "has gone on in history", "without --history");
    m1.node("recover").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
    m1.fireweed(
            "restore @latest %s --members m1=%s --output-dir %s"
                .formatted(old, m1.peerUrl, m2.data))
        .ends(3, "has gone on in history", "@rev:");
  }

  @Test
  void aPlanForAReplacedHistoryCountsTheVotersOfItsHeir() throws IOException {
    site.size = 1;
    site.begin();
    String old = "--history " + site.catalog().folders().getFirst().id();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    long heir = m1.header().getMemberId();
    site.backup();

    m1.fireweed("recover " + old).ends(0, "has gone on in history", "goes on all the same");
    assertThat(site.plans().all().getLast().definition().oldVoters())
        .extracting(Peer::id)
        .containsExactly(heir);
  }

  @Test
  void aPlanForATimeSaysWhatTheBackupsKnowOfIt() throws IOException {
    site.size = 1;
    site.begin();
    site.write("wanted");
    site.awaitStaleBackup();
    String at = "recover --dry-run --at " + site.now();
    site.write("bad");

    m1.fireweed(at).ends(4, Code.POINT_UNAVAILABLE, "--at rev:9");
    site.backup();
    m1.fireweed(at).ends(0, "revisions 10 to 17 were first saved at", "fireweed changes");
  }

  @Test
  void theHintForATimeNamesItsHistoryWhereAnotherHasThatRevision() throws IOException {
    site.size = 1;
    site.begin();
    site.awaitStaleBackup();
    String at = "recover --at " + site.now();
    m1.wipe();
    Path out = site.folder.resolve("out");
    m1.fireweed(
            "restore @rev:2 --bump none --members m1=%s --output-dir %s".formatted(m1.peerUrl, out))
        .ends(0);
    m1.putBack(out.resolve("m1"));
    m1.start();
    m1.header();
    site.backup();
    IntStream.range(0, 9).forEach(i -> m1.put("other-" + i));
    site.backup();

    String hint = m1.fireweed(at).ends(4, "--at rev:9 --history").text().strip();

    m1.fireweed("recover " + hint.substring(hint.lastIndexOf("--at rev:9"))).ends(0);
    site.expectLost("other-.*");
    m1.kill();
    m1.node("recover").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void theDirectoryOfAnAbandonedClusterIsNotTakenUnasked() throws IOException {
    site.size = 1;
    site.begin();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    m1.put("given up");
    m1.kill();
    m1.fireweed("recover cancel --lost m1").ends(0);

    m1.node("recover").ends(4, "given up with plan", "--directory ignore");
    m1.node("recover --directory ignore").ends(0);
    site.expectLost("given up");
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void theClusterBeforeAnAbandonedOneIsNotCalledWipedNorOutdated() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --at rev:5").ends(0);
    m1.node("recover").ends(0);
    site.backup();
    m1.kill();
    m1.fireweed("recover cancel --lost m1").ends(0);
    String history = "--history " + site.plan().definition().history();
    assertThat(
            m1.fireweed(
                    "restore @latest --dry-run %s --members m1=%s --output-dir %s"
                        .formatted(history, m1.peerUrl, m2.data))
                .ends(0)
                .text())
        .doesNotContain("leave --history out");
    Path old = m1.kept().getFirst();
    Files.move(m1.data, m1.data.resolveSibling("given-up"));
    Files.move(old, m1.data);
    m1.start();
    site.write("again");

    assertThat(m1.fireweed("backup").ends(3, "was given up", "fireweed accept").text())
        .doesNotContain("wiped");
    m1.fireweed("accept --confirm").ends(0);
    m1.fireweed("points --max-age 1h").ends(0);
    m1.fireweed("accept --undo --confirm").ends(0);
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover " + history).ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void aMachineThatWasLeftOutTellsWhatTheNextRecoveryNeeds() throws IOException {
    site.begin();
    m3.kill();
    site.lose(m1, m2);
    site.awaitStaleBackup();
    site.onEach(List.of(m1, m2), "recover --lost m3 --without m3", 0);
    site.backup();
    site.lose(m1, m2);
    site.awaitStaleBackup();
    m1.fireweed("recover").ends(0);
    String lost = "--lost " + m3.clientUrl.replace("http://", "");

    m3.node("recover").ends(4, "has not joined", lost, "node join");
    site.onEach(List.of(m1, m2), "recover " + lost, 0);
    m3.node("join").ends(0);
    site.requireRecovered();
  }

  @Test
  void aTimeAfterARecoveryIsNotAnsweredWithWhatThatHasUndone() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --at rev:5").ends(0);
    m1.node("recover").ends(0);

    m1.fireweed("recover --dry-run --at " + site.now())
        .ends(4, "went back to revision 5", "--at rev:5");
  }

  @Test
  @Tag("soak")
  void theDiskOfARecordedRestoreIsNotBlamedOnTheRepository() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    restore(site.repository, List.of(m1));
    site.write("unsaved");
    m1.kill();
    site.awaitStaleBackup();

    assertThat(m1.node("recover").ends(4, "was restored from revision 9", "--directory use").text())
        .doesNotContain("correct repository");
    m1.node("recover --directory use").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  @Tag("soak")
  void monitoringIsNotContentUntilARecoveredClusterHasABackup() throws IOException {
    site.size = 1;
    site.every = "1h";
    site.begin();
    m1.kill();
    m1.fireweed("recover --at rev:5").ends(0);
    site.expectLost("segment");
    m1.node("recover").ends(0);

    m1.fireweed("points --max-age 1h").ends(3, "went back to revision 5");
    site.backup();
    m1.fireweed("points --max-age 1h").ends(0);
  }

  @Test
  void aRecoveredClusterWithoutBackupsIsNotStartedBesideARestoredOne() throws IOException {
    recoverAlone();
    m1.kill();
    m1.listed = Optional.of(List.of(m1));
    m2.fireweed(
            "restore @rev:9 --members m2=%s --output-dir %s"
                .formatted(m2.peerUrl, m2.home.resolve("out")))
        .ends(0);
    m2.putBack(m2.home.resolve("out/m2"));
    m2.start();
    m2.put("paid");
    site.backup(m2);

    m1.node("start --timeout 5s").ends(4, "another cluster id", "--accept-other-history");

    assertThat(m1.findPid()).isEmpty();
    m1.node("start --accept-other-history").ends(0);
    site.expectLost("paid");
  }

  /// The guard would have kept the old members down.
  @Test
  void aFounderThatNeverRanDoesNotStartBelowLaterBackups() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.launcher = "false";
    m1.startWords = " && false";
    m1.node("restore --lost m2,m3").ends(6);
    m1.launcher = "";
    m1.startWords = "";
    List.of(m2, m3).forEach(Box::start);
    site.write("paid", List.of(m2, m3));
    Eventually.within(Site.PATIENCE, site::lastWords, () -> m2.fireweed("backup").exitCode() != 6);
    site.lose(m2, m3);
    site.awaitStaleBackup();

    m1.node("restore --lost m2,m3").ends(4, "fireweed recover cancel");

    assertThat(m1.findPid()).isEmpty();
    m1.fireweed("recover cancel").ends(0);
    m1.node("restore --lost m2,m3").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void aMachineThatJoinsLateTellsThatTheOldClusterWasBackedUpSince() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.node("restore --lost m2,m3").ends(0);
    m1.kill();
    List.of(m2, m3).forEach(Box::start);
    long paid = site.write("paid", List.of(m2, m3));
    Eventually.within(Site.PATIENCE, site::lastWords, () -> m2.fireweed("backup").exitCode() != 6);
    site.lose(m2, m3);
    m1.start();

    m3.node("join").ends(3, "@rev:" + paid);
  }

  @Test
  void theBackupOfARevivedClusterAdvisesNoDeletionOfItsSuccessor() throws IOException {
    recoverAlone();
    m1.put("paid");
    site.backup();
    m1.putBack(Files.move(m1.kept().getFirst(), site.folder.resolve("old")));
    m1.start();
    m1.header();

    assertThat(
            m1.fireweed("backup")
                .ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "a restore has replaced")
                .text())
        .doesNotContain("--confirm");
  }

  @Test
  void aClockThatWasAheadDoesNotMakeTheNextRecoveryLookForgotten() {
    site.size = 1;
    site.begin();
    site.write("ahead");
    m1.withClock("+3d", "backup").ends(0);
    m1.kill();
    m1.withClock("+3d", "node recover").ends(0);
    site.write("since");
    m1.withClock("+3d", "backup").ends(0);
    m1.kill();

    m1.node("recover").ends(0);

    assertThat(m1.etcdctl("get since").requireSuccess().out()).contains("since");
  }
}
