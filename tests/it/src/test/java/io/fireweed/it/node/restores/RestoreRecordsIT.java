package io.fireweed.it.node.restores;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The record of a restore explains one start of one cluster. It excuses no later mistake, and
/// gives up no writes that the operator could not know of.
@Tag("guards")
@Tag("release")
class RestoreRecordsIT extends Scenarios {
  private String far = "";

  private void begin() {
    site.size = 1;
    site.begin();
  }

  private void beginWithTwo() {
    far = "file:" + site.folder.resolve("far");
    site.second = Optional.of(far);
    begin();
  }

  private void restoreProduction() {
    m1.kill();
    restore(site.repository, List.of(m1));
    site.backup(m1);
  }

  private Path copyOfProduction() {
    m1.kill();
    Path copy = m1.image("old");
    m1.start();
    return copy;
  }

  /// {@return a revision that only the copy has}
  private long goOnFrom(Path copy) {
    m1.putBack(copy);
    m1.start();
    IntStream.range(0, 6).forEach(i -> m1.put("wrong-" + i));
    IntStream.range(0, 30).forEach(_ -> m1.noteCommitted());
    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "no recorded restore");
    return m1.header().getRevision();
  }

  private void payAndSave() {
    site.write("paid", List.of(m1));
    m1.fireweed("backup").exitCode();
  }

  private void payWithout(String repository) {
    Path folder = site.folder.resolve(repository);
    Site.run("mv", folder, folder + ".away");
    payAndSave();
    Site.run("mv", folder + ".away", folder);
  }

  private String historyOf(Box box) throws IOException {
    return site.catalog().folders().stream()
        .filter(folder -> folder.machine().equals(box.id))
        .findFirst()
        .orElseThrow()
        .history();
  }

  private void requireNoChoice(String repository) {
    m1.fireweed("points --max-age 1h " + repository).ends(3, "contradict");
    m1.fireweed("ls " + repository + "@latest").ends(4, "--history");
  }

  @Test
  void anOldCopyOfARestoredClusterIsTheYoungerHistory() {
    begin();
    restoreProduction();
    Path copy = copyOfProduction();
    payAndSave();

    m1.fireweed("ls @rev:" + goOnFrom(copy)).ends(3, "but only in history");
  }

  @ParameterizedTest
  @ValueSource(strings = {"repo", "far"})
  @Tag("soak")
  void thatCopyRaisesTheAlarmAtOnceInTheRepositoryThatWasBehind(String behind) {
    beginWithTwo();
    restoreProduction();
    Path copy = copyOfProduction();
    payWithout(behind);
    goOnFrom(copy);

    String place = "file:" + site.folder.resolve(behind);
    m1.fireweed("points --max-age 1h " + place).ends(3, "of the other repository");
    m1.fireweed("ls " + place + "@latest").ends(3, "may be the wrong cluster");
  }

  @Test
  void aBackupNamesTheComparisonThatADamagedWorkDirectoryPrevents() throws IOException {
    beginWithTwo();
    for (KeptHead kept : KeptHead.all(m1.home.resolve("work"), _ -> {})) {
      Files.writeString(kept.folder().resolve("head"), "torn");
    }

    m1.fireweed("backup").ends(0, Code.CHECK_SKIPPED, "other repository");
    assertThat(m1.fireweed("backup -w json").ends(0, "\"findings\":[]").text())
        .doesNotContain(Code.CHECK_SKIPPED.tag());
  }

  @Test
  void theAlarmOutlivesTheOtherRepositoryAndTheWorkDirectory() throws IOException {
    beginWithTwo();
    Path copy = copyOfProduction();
    payWithout("repo");
    goOnFrom(copy);
    site.expectLost("paid");
    m1.fireweed("backup").ends(3);
    Site.run("rm", "-r", site.folder.resolve("far"), m1.home.resolve("work"));
    Files.createFile(site.folder.resolve("far"));
    m1.fireweed("backup").exitCode();

    m1.fireweed("points --max-age 1h").ends(3, "of the other repository");
    site.second = Optional.empty();
    site.backup(m1);
    m1.fireweed("points --max-age 1h").ends(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSecondRepositoryTakesOnlyTheRestoredHistoryForThePast(boolean hasIt) throws IOException {
    beginWithTwo();
    String good = historyOf(m1);
    Path copy = copyOfProduction();
    if (hasIt) {
      payAndSave();
    } else {
      payWithout("far");
    }
    String past = "ls " + far + "@rev:" + m1.header().getRevision();
    goOnFrom(copy);
    m1.kill();
    restorePoint("@latest --history " + good, List.of(m1));
    site.expectLost("wrong-.*");
    m1.header();

    m1.fireweed("backup").ends(hasIt ? 0 : 3);
    m1.fireweed(past).ends(hasIt ? 0 : 4, hasIt ? "paid" : "--history");
    m1.fireweed("points --max-age 1h").ends(0);
  }

  @Test
  @Tag("soak")
  void aFailedRunDoesNotMakeACloneAMachineOfProduction() {
    begin();
    m2.id = m1.id;
    restore(site.repository, List.of(m2));
    m2.header();
    m2.kill();
    payAndSave();
    m2.fireweed("backup").ends(6);
    m2.start();
    m2.header();
    m2.fireweed("backup").ends(3);

    requireNoChoice(site.repository);
  }

  @Test
  @Tag("soak")
  void theRestoreOfACloneDoesNotReplaceAClusterThatHasWrittenSince() throws IOException {
    begin();
    m2.start();
    m2.put("clone");
    m2.fireweed("backup").ends(3);
    m2.kill();
    restorePoint("@latest --history " + historyOf(m2), List.of(m2));
    payAndSave();
    m2.header();
    m2.fireweed("backup").ends(3);

    requireNoChoice(site.repository);
  }

  @Test
  void aRehearsalDoesNotReplaceAClusterThatBeganAfterIt() {
    begin();
    restore(site.repository, List.of(m2));
    m1.wipe();
    m1.start();
    payAndSave();
    m2.header();
    m2.fireweed("backup").ends(3);

    requireNoChoice(site.repository);
  }

  @Test
  void aWipedClusterThatHasWrittenSinceIsReplacedWhenItsMachineGoesOver() {
    begin();
    restore(site.repository, List.of(m2));
    m1.wipe();
    m1.start();
    payAndSave();
    m1.kill();
    m2.header();
    m1.listed = Optional.of(List.of(m2));
    site.expectLost("paid");
    site.backup(m1);

    m1.fireweed("ls @latest").ends(0, "segment");
  }

  @Test
  void aRehearsalOfAnEarlierRestoreReplacesProductionInNeitherRepository() {
    beginWithTwo();
    long revision = m1.header().getRevision();
    restoreProduction();
    restorePoint("@rev:" + revision, List.of(m2));
    payAndSave();
    m2.header();
    m2.fireweed("backup").ends(3);

    requireNoChoice(site.repository);
    requireNoChoice(far);
  }

  @Test
  void aStepBackThatProductionHasOutlivedIsNotTakenInSilence() throws IOException {
    begin();
    restorePoint("@rev:5", List.of(m2));
    payAndSave();
    m1.kill();
    m2.node("wait").ends(0, Code.WRITES_MISSING, "restored from revision 5");

    redateTheRestore(Duration.ofHours(-1));
    m2.node("wait --timeout 1s").ends(6, Code.CLUSTER_CONTRADICTS_BACKUPS, "gone on to 13");
  }

  private void redateTheRestore(Duration by) throws IOException {
    Catalog catalog = site.catalog();
    String path = catalog.folders().getFirst().path();
    ObjectName name = catalog.restores().firstEntry().getKey();
    Repository repository = catalog.repository();
    ObjectName _ =
        repository.put(
            path, repository.label(path, name).with("time", name.timeOrEpoch().plus(by)));
    repository.store().delete(path + name);
  }

  @Test
  void aTimeBeforeTheRestoreDoesNotGiveTheRestoredCluster() throws IOException {
    begin();
    m1.kill();
    restore(site.repository, List.of(m1));
    // As if the clock of its backups were behind.
    redateTheRestore(Duration.ofHours(1));
    site.backup(m1);

    m1.fireweed("ls @now").ends(4, "--history");
  }

  @Test
  void aRehearsalThatOverwritesTheHeadOfProductionEndsNoConflict() throws IOException {
    begin();
    Path production = site.store().resolve("prod/" + m1.id + "/" + historyOf(m1));
    m2.id = m1.id;
    restore(site.repository, List.of(m2));
    m2.header();
    m2.fireweed("backup").ends(3, "still takes writes");
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> m1.fireweed("backup").exitCode() == 3 && m1.fireweed("ls @latest").exitCode() == 4);
    m2.fireweed("backup").exitCode();

    requireNoChoice(site.repository);
    assertThat(production).isDirectoryContaining("regex:.*/beside-[0-9a-f]{16}");
  }

  @Test
  void aTrialOfAnEarlierClusterDoesNotStopTheNextRecovery() {
    begin();
    long old = site.write("old");
    site.backup();
    m1.kill();
    site.recover();
    site.backup();
    m1.fireweed(
            "restore @rev:%d --members t=%s --output-dir %s"
                .formatted(old, m2.peerUrl, m1.home.resolve("trial")))
        .ends(0);
    site.write("since the trial");
    site.backup();
    m1.kill();

    site.recover();

    site.requireOneCluster(List.of(m1));
  }

  @Test
  void aTrialDoesNotExplainAnotherBumpUnderItsToken() {
    begin();
    Path old = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), old);
    payAndSave();
    String flags = "@latest --token one --members m1=" + m1.peerUrl + " --output-dir ";
    m1.fireweed("restore " + flags + m1.home.resolve("trial")).ends(0);
    m2.otherRepository = Optional.of("file:" + old);
    m2.fireweed("restore --bump 2000000000 file:" + old + flags + m1.home.resolve("out"))
        .exitCode();
    m1.putBack(m1.home.resolve("out/m1"));
    m1.start();
    m1.header();

    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "no recorded restore");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theWorkDirectorySpeaksForALostRepository(boolean wasRestored) {
    beginWithTwo();
    Path copy = copyOfProduction();
    if (wasRestored) {
      m1.kill();
      restore(site.repository, List.of(m1));
    }
    payWithout("far");
    Site.run("rm", "-r", site.store());
    m1.putBack(copy);
    m1.start();
    for (int count : List.of(1, 300)) {
      IntStream.range(0, count).forEach(i -> m1.put("wrong-" + i));
      m1.fireweed("backup").exitCode();
      m1.fireweed("points --max-age 1h " + far).ends(3, "of the other repository");
    }
    m1.fireweed("ls " + far + "@rev:10").ends(3, "may be the wrong cluster");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFounderThatReturnsStartsNoClusterBesideARestoredOne(boolean isSaved) throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.fireweed("recover --founder m1 --lost m1,m2,m3").ends(0);
    for (Box box : List.of(m2, m3)) {
      box.node("join").says("for the reports of").abandon();
    }
    m1.node("restore").ends(0);
    m1.kill();
    restorePoint("@rev:9", List.of(m2, m3));
    m2.put("paid");
    if (isSaved) {
      m2.fireweed("backup").exitCode();
      List.of(m2, m3).forEach(Box::kill);
    }

    m1.node("join").ends(4, Code.PLAN_OUTDATED, "second cluster");
    assertThat(m1.findPid()).isEmpty();
  }

  /// `auth enable` is the one change that raises no auth revision.
  @ParameterizedTest
  @CsvSource({"GO_3_4, auth enable", "GO_FROM_3_5, auth enable", "GO_FROM_3_5, user add bob:x"})
  void usersThatARestoreHasMissedAreAnAlarmForADay(@Kind.Named Kind kind, String change) {
    site.size = 1;
    site.etcdFlags = "--bcrypt-cost 4";
    site.clusterSettings = ", user: root, password: x";
    m1.kind = kind;
    site.begin();
    m1.addUser("root");
    m1.etcdctl("user grant-role root root").requireSuccess();
    site.backup();
    Path out = site.folder.resolve("out");
    m1.fireweed("restore @latest --members m1=" + m1.peerUrl + " --output-dir " + out).ends(0);
    m1.etcdctl(change).requireSuccess();
    site.backup();
    m1.putBack(out.resolve("m1"));
    m1.start();
    m1.header();

    m1.node("wait --timeout 1s").ends(6, "changes of users or roles since");
    m1.fireweed("backup").ends(3, "changes of users or roles", "fireweed serve");

    m1.fireweed("backup").ends(0);
    m1.fireweed("points --max-age 1h").ends(3, "changes of users or roles");
    m1.fireweed("ls @latest").ends(0, "warning", "changes of users or roles");
  }

  @Test
  void aRestoreUnderTheOldTokenIsKnownByItsBump() {
    begin();
    m1.wipe();
    restorePoint("@latest --token etcd-cluster", List.of(m1));
    m1.put("new");

    m1.node("wait --all --timeout 20s").ends(0);
  }

  @Test
  @Tag("soak")
  void oneHintGivesUpAllThatAWipedClusterContradicts() {
    begin();
    restoreProduction();
    m1.wipe();
    site.etcdFlags = "--initial-cluster-token other";
    m1.start();
    m1.put("new");

    m1.follow(m1.follow(m1.fireweed("backup").ends(3), "accept").ends(0), "--confirm").ends(0);
    site.expectLost("base|segment");

    site.backup();
    m1.fireweed("points --max-age 1h").ends(0);
  }

  /// With 3.7, the first call succeeds.
  @Test
  void aRestoredMemberThatHasNeverStartedIsKnownByItsMachine() throws IOException {
    anew(Kind.GO_3_4);
    site.begin();
    site.backup(m3);
    site.lose(m1, m2, m3);
    Path out = site.folder.resolve("out");
    m1.fireweed(
            "restore @latest --members %s --output-dir %s".formatted(site.initialCluster(m1), out))
        .ends(0);
    for (Box box : List.of(m1, m2)) {
      box.putBack(out.resolve(box.name));
      box.start();
    }
    m1.header();

    m3.follow(m3.node("join").ends(4), "node join --peer-urls").ends(0);
    site.requireRecovered();
  }

  @Test
  void theFirstBackupOfAnotherMachineShowsThatARestoreIsOutdated() {
    begin();
    restore(site.repository, List.of(m2));
    m1.id = "replacement";
    Site.run("rm", "-r", m1.home.resolve("work"));
    payAndSave();
    m1.kill();
    m2.header();

    m2.node("wait --timeout 2s").ends(6, Code.CLUSTER_CONTRADICTS_BACKUPS, "gone on to");
    m2.kill();
    m2.node("start --timeout 2s").ends(4, Code.DATA_DIR_OF_OTHER_CLUSTER, "gone on to");
    assertThat(m2.findPid()).isEmpty();
  }
}
