package io.fireweed.it.node.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What only the repository that a command does not use knows of the cluster counts too.
@Tag("recovery")
@Tag("release")
class TwoRepositoriesIT extends Scenarios {
  private void begin() {
    site.size = 1;
    site.second = Optional.of("file:" + site.folder.resolve("far"));
    site.begin();
    Site.run("cp", "-a", site.store(), site.folder.resolve("copy"));
  }

  /// The first repository is as it was at the beginning.
  private void rollBack() {
    Site.run("rm", "-r", site.store());
    Site.run("mv", m1.home.resolve("work"), m1.home.resolve("lost-work"));
    Site.run("mv", site.folder.resolve("copy"), site.store());
  }

  private void replaceByTheSecond() throws IOException {
    m1.kill();
    site.awaitStaleBackup();
    m2.fireweed(
            "recover --second-repository --members m2=" + m2.peerUrl + " --lost m1 --without m1")
        .ends(0);
    m2.listed = Optional.of(List.of(m2));
    m2.node("recover --second-repository").ends(0);
  }

  @Test
  @Tag("soak")
  void theRepositoryThatIsBehindIsNotTakenUnasked() throws IOException {
    begin();
    site.write("paid");
    site.backup();
    m1.wipe();
    rollBack();
    site.awaitStaleBackup();

    m1.node("recover").ends(4, Code.NEWER_WRITES_ELSEWHERE, "up to 13", "with --second-repository");

    m1.fireweed(
            "restore @latest --dry-run --members m1="
                + m1.peerUrl
                + " --output-dir "
                + m1.home.resolve("out"))
        .ends(3, "the other repository has revisions up to 13");
    m1.fireweed("recover").ends(0, Code.NEWER_WRITES_ELSEWHERE, "warning", "up to 13");
    m1.node("recover").ends(3, "the other repository has revisions up to 13");
    site.expectLost("paid");
    m1.node("wait --all").ends(0, "left out of this cluster", "revisions up to 13");
  }

  @Test
  void aContradictionInOneRepositoryShowsInTheOther() throws IOException {
    begin();
    String far = site.second.orElseThrow();
    String lost = site.catalog().folders().getFirst().history();
    m1.wipe();
    Site.run("rm", "-r", site.folder.resolve("far"));
    m1.fireweed("init " + far).ends(0);
    m1.start();
    m1.put("wiped");
    m1.fireweed("backup").ends(3);

    assertThat(m1.fireweed("points --max-age 1h " + far).ends(3).text()).contains(lost);
    m1.fireweed("ls " + far + "@latest").ends(3, "may be the wrong cluster");
    m1.fireweed("expire --history " + lost + " --confirm").ends(0);
    site.expectLost("base|segment");
    m1.fireweed("backup").ends(0);
    m1.fireweed("ls " + far + "@latest").ends(0);
  }

  @Test
  void aClusterThatTheOtherRepositoryHasMadeIsNotMadeAgain() throws IOException {
    begin();
    replaceByTheSecond();

    m1.node("recover").ends(4, "of the other repository has made one");
  }

  @Test
  void aClusterThatTheOtherRepositoryHasReplacedIsNotTaken() throws IOException {
    begin();
    replaceByTheSecond();
    m1.start();
    m1.header();

    m1.node("wait --all --timeout 1s").ends(6, "of the other repository has replaced");
    m1.node("join").ends(4, "of the other repository has replaced");
    m1.fireweed("doctor").ends(3, "of the other repository has replaced");
    m2.node("wait --all --second-repository").ends(0);
  }

  @Test
  void aPlanByHandTellsOfALaterClusterAndLeavesItsBackups() throws IOException {
    begin();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover --second-repository").ends(0);
    long paid = site.write("paid");
    site.backup();
    m1.wipe();
    rollBack();

    m1.fireweed("recover --members m1=" + m1.peerUrl).ends(0, "warning", "has made one");
    m1.node("recover").ends(3, "the other repository has revisions up to " + paid);

    assertThat(m1.header().getRevision()).isGreaterThan(paid);
    m1.fireweed("backup")
        .ends(
            3,
            "restored from revision",
            "up to revision " + paid,
            "fireweed ls " + site.second.orElseThrow(),
            "fireweed accept");
    m1.fireweed("points --second-repository --max-age 1h").ends(3, "contradict");
  }

  @Test
  void aBackupInTheOtherRepositoryShowsAQuorum() throws IOException {
    begin();
    site.awaitStaleBackup();
    site.every = "1h";
    site.backup();
    m1.kill();
    rollBack();
    m2.fireweed("recover --members m2=" + m2.peerUrl + " --lost m1 --without m1").ends(0);
    m2.listed = Optional.of(List.of(m2));

    m2.node("recover --timeout 5s").ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING, "recent backup");
  }

  @Test
  void aClusterThatWasRolledBackWithTheFirstRepositoryIsNotTaken() throws IOException {
    begin();
    m1.kill();
    Path old = m1.image("old");
    m1.start();
    site.write("paid");
    site.backup();
    m1.putBack(old);
    rollBack();
    m1.start();
    m1.header();

    m1.node("wait --all --timeout 1s").ends(6, "in the other repository", "reach revision 13");
    m1.fireweed("doctor").ends(3, "in the other repository");
    m1.node("wait --all --accept-other-history").ends(0);

    List.of("new", "newer").forEach(site::write);
    m1.fireweed("backup").ends(3);
    m1.node("wait --all --timeout 1s").ends(6, "in the other repository");
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(3, "the other repository has histories of this cluster");
  }

  @Test
  void aDiskThatContradictsTheOtherRepositoryIsTold() throws IOException {
    begin();
    m1.kill();
    Path old = m1.image("old");
    m1.start();
    m1.ask(client -> client.put(Bytes.ofUtf8("paid"), Bytes.EMPTY));
    site.backup();
    m1.putBack(old);
    rollBack();
    m1.start();
    site.write("other");
    m1.kill();
    site.awaitStaleBackup();

    m1.node("recover").ends(3, "contradicts the backups in the other repository");
  }

  private void loseUsersThatOnlyTheSecondHas() throws IOException {
    site.size = 1;
    site.second = Optional.of("file:" + site.folder.resolve("far"));
    m1.start();
    m1.addUser("first");
    begin();
    m1.addUser("hired");
    site.backup();
    m1.wipe();
    rollBack();
    site.awaitStaleBackup();
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  @Tag("soak")
  void usersThatOnlyTheOtherRepositoryHasAreMissed(Kind kind) throws IOException {
    m1.kind = kind;
    loseUsersThatOnlyTheSecondHas();

    m1.node("recover").ends(4, "later changes of users", "with --second-repository");

    m1.fireweed("recover").ends(0);
    m1.node("recover").ends(3, "later changes of users");
  }

  @Test
  @Tag("sample")
  void aRestoreThatOnlyTheOtherRepositoryHasOutdatedIsNotTaken() throws IOException {
    begin();
    Path out = m1.home.resolve("out");
    m1.fireweed("restore @latest --members m1=" + m1.peerUrl + " --output-dir " + out).ends(0);
    Site.run("cp", "-a", site.store() + "/.", site.folder.resolve("copy"));
    site.write("paid");
    site.backup();
    m1.wipe();
    rollBack();
    Site.run("mv", out.resolve("m1"), m1.data);
    m1.start();
    m1.header();

    m1.node("wait --all --timeout 1s").ends(6, "the other repository has gone on to 13");
  }

  @Test
  @Tag("soak")
  void aMachineThatComesAfterTheFirstBackupHearsOfTheOtherRepositoryToo() throws IOException {
    site.second = Optional.of("file:" + site.folder.resolve("far"));
    site.begin();
    Site.run("cp", "-a", site.store(), site.folder.resolve("copy"));
    site.write("paid");
    site.backup();
    site.lose(m1, m2, m3);
    rollBack();
    site.awaitStaleBackup();
    m1.fireweed("recover --without m3 --members " + site.initialCluster(m1)).ends(0);
    site.onEach(List.of(m1, m2), "recover", 3);
    m1.fireweed("backup").exitCode();

    m3.node("join").ends(3, "the other repository has revisions up to 13");
  }

  @Test
  void theOtherRepositoryMayBeBehindOrAway() throws IOException {
    begin();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    m1.node("wait --all").ends(0);

    site.write("afterwards");
    site.backup();
    m1.node("wait --all").ends(0);
    m1.node("wait --all --second-repository").ends(0);
    m1.node("join").ends(0);

    Site.run("rm", "-r", site.folder.resolve("far"));
    Files.createFile(site.folder.resolve("far"));
    m1.node("wait --all").ends(0, "warning", "the other repository");
  }

  @Test
  void aRepositoryThatIsNotMountedIsNoAgreement() throws IOException {
    begin();
    Site.run("find", site.folder.resolve("far"), "-mindepth", "1", "-delete");
    m1.node("wait --all").ends(0, Code.CHECK_SKIPPED, "the other repository");
  }

  @Test
  void aDamagedPlanDoesNotHideTheBackupsOfTheOtherRepository() throws IOException {
    begin();
    site.write("paid");
    site.backup();
    m1.wipe();
    rollBack();
    site.awaitStaleBackup();
    m1.fireweed("recover --second-repository").ends(0);
    Site.run("sh", "-c", "for f in " + site.folder + "/far/plans/*-open.txt; do echo x >$f; done");
    m1.node("recover").ends(4, Code.NEWER_WRITES_ELSEWHERE, "up to 13");
  }

  @Test
  @Tag("sample")
  void aRunThatFailsDoesNotHideWhatThisMachineHasSavedElsewhere() throws IOException {
    begin();
    site.write("paid");
    Path far = site.folder.resolve("far");
    Path away = site.folder.resolve("away");
    Site.run("mv", far, away);
    m1.fireweed("backup").exitCode();
    m1.wipe();
    Site.run("mv", away, far);
    site.awaitStaleBackup();
    Site.run("rm", "-r", site.store());
    m1.fireweed("backup").exitCode();
    m1.node("recover --second-repository").ends(4, "this machine has backed up revision 13");
  }

  @Test
  @Tag("soak")
  void aSecondRepositoryThatCameAfterARecoveryIsAskedToo() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    site.second = Optional.of("file:" + site.folder.resolve("far"));
    site.backup();
    Site.run("cp", "-a", site.store(), site.folder.resolve("copy"));
    m1.kill();
    Path old = m1.image("old");
    m1.start();
    site.write("paid");
    site.backup();
    m1.putBack(old);
    rollBack();
    m1.start();
    m1.header();
    m1.node("wait --all --timeout 1s").ends(6, "in the other repository");
  }

  @Test
  void withoutTheFirstRepositoryTheSecondTellsAStranger() throws IOException {
    begin();
    site.write("paid");
    site.backup();
    m1.kill();
    restorePoint("file:" + site.folder.resolve("copy") + "@rev:9", List.of(m1));
    m1.header();
    Site.run("rm", "-r", site.store());
    Call waiting = m1.node("wait --all").says("in the other repository, ");
    assertThat(waiting.hasEnded()).isFalse();
  }

  @Test
  void usersThatAnEarlierRecoveryHasLeftBehindAreNotMissedAgain() throws IOException {
    loseUsersThatOnlyTheSecondHas();
    m2.kind = m1.kind;
    m2.listed = Optional.of(List.of(m2));
    m2.fireweed("recover --members m2=" + m2.peerUrl + " --lost m1 --without m1").ends(0);
    m2.node("recover").ends(3, "later changes of users");
    // The old history is given up when its own machine goes over.
    Site.run("cp", "-a", m1.home.resolve("lost-work") + "/.", m1.home.resolve("work"));
    m1.listed = m2.listed;
    m1.fireweed("backup").ends(3, "only once");
    site.backup(m2);
    m2.wipe();
    site.awaitStaleBackup();

    m2.node("recover --lost " + m1.clientUrl.substring("http://".length())).ends(0);
  }

  @Test
  void aClusterThatWasGivenUpInTheOtherRepositoryIsNotRecovered() throws IOException {
    begin();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --second-repository --at rev:5").ends(0);
    m1.node("recover --second-repository").ends(0);
    site.backup();
    m1.wipe();
    site.awaitStaleBackup();
    assertThat(m1.fireweed("doctor").ends(3, Code.DATA_DIR_EMPTY).text())
        .containsPattern("on m1: fireweed node recover .*--second-repository")
        .doesNotContain("recover cancel");
    m1.fireweed("recover cancel --second-repository --lost m1").ends(0);
    m1.fireweed(
            "restore @latest --dry-run --members m1=%s --output-dir %s"
                .formatted(m1.peerUrl, m2.data))
        .ends(3, "given up");
    m1.node("recover").ends(4, "given up", "--history");
  }

  @Test
  @Tag("soak")
  void aReplacedClusterThatReachesOnlyTheOtherRepositoryKeepsClientsOut() throws IOException {
    begin();
    replaceByTheSecond();
    Instant late = site.now().plusSeconds(6);
    Optional<String> far = site.second;
    m1.start();
    site.clock.pass(late);
    site.second = Optional.empty();
    site.every = "1h";
    site.backup(m1);
    site.second = far;

    m2.node("wait --all --second-repository --timeout 1s").ends(6, "still backs it up");
    m2.fireweed("doctor --second-repository").ends(3, "still backs it up");
  }

  @Test
  void aClockThatWasSetBackHidesNoBackupInTheOtherRepository() throws IOException {
    begin();
    String first = site.repository;
    Optional<String> far = site.second;
    m2.listed = Optional.of(List.of(m2));
    site.every = "1m";
    m1.withClock("+3h", "backup").ends(0);
    Path head = site.folder.resolve("far").resolve(site.catalog().folders().getFirst().headPath());

    site.repository = far.orElseThrow();
    site.second = Optional.empty();
    m1.withClock("+2h", "backup").ends(0);
    byte[] before = Files.readAllBytes(head);
    m1.withClock("+2h", "backup").ends(0);
    Path later = Files.move(head, site.folder.resolve("later-head"));
    Files.write(head, before);
    site.repository = first;
    site.second = far;
    m1.kill();
    m2.fireweed("recover --members m2=" + m2.peerUrl + " --lost m1 --without m1").ends(0);

    Call recovery =
        m2.node("recover --plan " + site.plan().id()).says("for the time of one backup");
    Files.move(later, head, StandardCopyOption.ATOMIC_MOVE);

    recovery.ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING, "recent backup");
  }

  private void restoreFromTheSecond() {
    m2.listed = Optional.of(List.of(m2));
    restore(site.second.orElseThrow(), List.of(m2));
    m2.put("paid");
  }

  @Test
  void theOldClusterIsNotTakenBesideOneRestoredFromTheSecond() {
    begin();
    m1.kill();
    restoreFromTheSecond();

    m1.node("start").ends(4, m2.peerUrl);
    m1.start();
    m1.header();
    m1.node("wait --timeout 1s").ends(6, m2.peerUrl);
    m1.kill();

    m2.node("wait --timeout 1s").ends(6, "restored from the other repository", "fireweed backup");
    site.backup(m2);
    m2.node("wait").ends(0);
    m2.kill();
    rollBack();
    m1.node("start").ends(4, "whose place a restored cluster has taken");
  }

  @ParameterizedTest
  @ValueSource(strings = {"second", "+10m", "-10m"})
  void anOpenPlanSeesEachLaterRestore(String way) throws IOException {
    begin();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover").ends(0);
    String flags =
        "@latest --members m2=%s --output-dir %s".formatted(m2.peerUrl, m2.home.resolve("out"));
    (way.equals("second")
            ? m2.fireweed("restore " + site.second.orElseThrow() + flags)
            : m2.withClock(way, "restore " + flags))
        .ends(0);

    m1.node("recover").ends(4, "was restored since it was opened");

    m1.fireweed("recover cancel").ends(0);
    m1.fireweed("recover").ends(0);
    m1.node("recover").ends(0);
  }

  @Test
  void aForcedMemberThatOnlyTheSecondHasSeenCounts() {
    site.second = Optional.of("file:" + site.folder.resolve("far"));
    site.begin();
    Site.run("cp", "-a", site.store(), site.folder.resolve("copy"));
    site.all().forEach(Box::kill);
    m1.force();
    m1.fireweed("backup").exitCode();
    m1.put("paid");
    m1.kill();
    rollBack();

    m2.node("start --timeout 5s").ends(4, "as by --force-new-cluster");
    List.of(m2, m3).forEach(Box::start);
    m2.header();
    m2.node("wait --timeout 1s").ends(6, "as by --force-new-cluster");
  }

  @Test
  @Tag("soak")
  void membersThatOnlyTheOtherHasSeenAreAskedAndAwaited() throws IOException {
    begin();
    growFromOne();
    m1.fireweed("backup").ends(0);
    site.write("grown");
    m2.noteCommitted();
    m1.wipe();
    m2.header();
    rollBack();
    site.awaitStaleBackup();

    m1.node("recover").ends(4, Code.CLUSTER_HAS_QUORUM);

    List.of(m2, m3).forEach(Box::kill);
    m1.node("recover --timeout 25s").ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING);
    site.onEach(List.of(m1, m2, m3), "recover", 0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void aRecoveryThatCouldNotSeeItsRivalDoesNotOutgrowIt() throws IOException {
    begin();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover --second-repository").ends(0);
    m1.put("paid");
    site.backup();
    m1.wipe();
    rollBack();
    Optional<String> far = site.second;
    site.second = Optional.empty();
    m1.node("recover").ends(0);
    site.write("more");
    site.second = far;

    m1.node("wait --all --timeout 1s").ends(6, "in the other repository");
  }
}
