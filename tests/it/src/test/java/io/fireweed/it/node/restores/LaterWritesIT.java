package io.fireweed.it.node.restores;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.Coverage;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A restore of the newest point tells of later writes that are within its reach.
@Tag("guards")
@Tag("release")
class LaterWritesIT extends Scenarios {
  private int restoreCount;

  private void begin() {
    site.size = 1;
    site.begin();
    Site.run("cp", "-a", site.store(), site.folder.resolve("copy"));
  }

  private void beginWithTwo() {
    site.second = Optional.of("file:" + site.folder.resolve("far"));
    begin();
  }

  private void rollBack() {
    Site.run("rm", "-r", site.store());
    Site.run("cp", "-a", site.folder.resolve("copy"), site.store());
  }

  private Call restore(Box box, String point) {
    return box.fireweed(
        "restore %s --members m1=%s --output-dir %s"
            .formatted(point, m1.peerUrl, site.folder.resolve("out" + ++restoreCount)));
  }

  @Test
  @Tag("soak")
  void thisMachineKnowsThatTheRepositoryIsAnOldCopy() throws IOException {
    begin();
    site.write("paid");
    site.backup();
    m1.wipe();
    restore(m1, "@latest --dry-run").ends(0);
    rollBack();

    restore(m1, "@latest")
        .ends(3, "missing: this machine has saved revisions up to 13", "restored");
    restore(m1, "@now").ends(3, "this machine has saved revisions up to 13");
    restore(m1, "@rev:9").ends(0);
    restore(m2, "@latest").ends(0);
  }

  @Test
  @Tag("soak")
  void laterWritesOfThisMachinesMemberAreMissingOnceItIsStopped() throws IOException {
    begin();
    assertThat(restore(m1, "@latest --dry-run").ends(0).text()).doesNotContain(m1.data.toString());
    site.write("paid");
    Eventually.within(
        Site.PATIENCE,
        () -> "a warning of the running member",
        () -> restore(m1, "@latest --dry-run").ends(0).text().contains("runs at revision 13"));
    m1.kill();

    for (String point : List.of("@latest --dry-run", "@latest", "@now")) {
      restore(m1, point).ends(3, "missing: " + m1.data + " has revision 13", "salvage");
    }
    assertThat(restore(m1, "@rev:9 --dry-run").ends(0).text()).doesNotContain(m1.data.toString());
  }

  @Test
  @Tag("soak")
  void evidenceCountsOnlyIfItHasLaterWrites() throws IOException {
    begin();
    m1.kill();
    restore(m2, "@latest --dry-run --evidence " + m1.data).ends(0);
    m1.start();
    site.write("paid");
    m1.kill();

    restore(m2, "@latest --evidence " + m1.data).ends(3, "and this point is 9", "fireweed salvage");
    restore(m2, "@rev:9 --evidence " + m1.data).ends(0);
  }

  @Test
  @Tag("soak")
  void evidenceCountsIfOnlyItsLogHasThem() throws IOException {
    site.etcdFlags += " --backend-batch-interval 1h";
    begin();
    m1.ask(client -> client.put(Bytes.ofUtf8("saved"), Bytes.EMPTY));
    site.backup();
    m1.kill();
    restore(m2, "@latest --dry-run --evidence " + m1.data).ends(0);
    m1.start();
    m1.ask(client -> client.put(Bytes.ofUtf8("paid"), Bytes.EMPTY));
    m1.kill();

    restore(m2, "@latest --evidence " + m1.data).ends(3, "has revision 11");
  }

  @Test
  void eitherOfTwoRepositoriesMayBeBehindAndBeNamedByItsLocation() throws IOException {
    beginWithTwo();
    Path far = site.folder.resolve("far");
    Site.run("cp", "-a", far, site.folder.resolve("far-copy"));
    site.write("paid");
    site.backup();
    m1.wipe();
    restore(m1, site.second.orElseThrow() + "@latest --dry-run").ends(0);
    Site.run("rm", "-r", far);
    Site.run("mv", site.folder.resolve("far-copy"), far);

    restore(m2, site.second.orElseThrow() + "@latest --dry-run")
        .ends(3, "the other repository has revisions up to 13", site.repository + "@latest");
    m2.fireweed("recover " + site.second.orElseThrow())
        .ends(0, Code.NEWER_WRITES_ELSEWHERE, "up to 13", "as REPO");
  }

  @Test
  void laterUsersOfTheOtherRepositoryAreMissed() throws IOException {
    beginWithTwo();
    m1.addUser("hired");
    site.backup();
    m1.wipe();
    rollBack();

    restore(m2, "@latest --dry-run").ends(3, "the other repository has later changes of users");
    restore(m2, "@latest --second-repository").ends(0);
  }

  @Test
  void aClusterOfTheOtherRepositoryIsToldUntilThisOneHasItToo() throws IOException {
    beginWithTwo();
    m1.wipe();
    site.awaitStaleBackup();
    restore(m2, "@latest --second-repository").ends(0);
    restore(m2, "@latest --dry-run").ends(3, "was restored from the other repository");
    m1.node("recover --second-repository").ends(4, "was restored at");
    m1.fireweed("recover --second-repository").ends(0);
    m1.node("recover --second-repository").ends(0);

    restore(m2, "@latest --dry-run").ends(3, "of the other repository has replaced this cluster");
    site.backup();
    restore(m1, "@latest --dry-run").ends(0);
    restore(m1, "@latest --dry-run --second-repository").ends(0);
  }

  @Test
  void aRepositoryThatIsBehindALivingClusterIsWaitedFor() throws IOException {
    site.every = "40s";
    beginWithTwo();
    site.write("paid");
    site.backup();
    rollBack();

    Call waiting = restore(m2, "@latest");
    Eventually.within(
        Site.PATIENCE,
        waiting::toString,
        () -> waiting.text().contains("waiting for its next backup"));
    m1.fireweed("backup").exitCode();
    waiting.ends(0, "point: revision 13");
  }

  @Test
  void anOtherRepositoryThatIsAwayIsOnlyAWarning() throws IOException {
    beginWithTwo();
    Site.run("rm", "-r", site.folder.resolve("far"));
    Files.createFile(site.folder.resolve("far"));
    restore(m1, "@latest").ends(0, Code.CHECK_SKIPPED, "the other repository");
  }

  @Test
  void aStandbyThatIsFurtherIsTold() throws IOException {
    begin();
    m2.settings = "capture: off\ndrill: off\nstandby: {dir: standby}";
    try (RunningAgent spare = m2.agent()) {
      spare.await(coverage -> coverage.standby().isPresent());
      long paid = site.write("paid");
      site.backup();
      spare.await(coverage -> coverage.standby().filter(at -> at.revision() == paid).isPresent());
      restore(m2, "@latest --dry-run").ends(0);
    }
    m1.wipe();
    rollBack();

    restore(m2, "@latest")
        .ends(3, "the standby of this machine has writes up to revision 13", "--skip-hash-check");
    restore(m2, m2.home.resolve("standby/prod/db") + " --skip-hash-check --bump 1000000000")
        .ends(0, "13");
  }

  /// Takes the machine and the repository back to before a write, and not the standby.
  private void rollBackAllButTheStandby() throws IOException {
    begin();
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    long paid = site.write("paid");
    site.backup();
    m1.settings = "capture: off\ndrill: off\nstandby: {dir: standby}";
    try (RunningAgent spare = m1.agent()) {
      spare.await(coverage -> coverage.standby().filter(at -> at.revision() == paid).isPresent());
      m1.node("wait").ends(0);
    }
    m1.putBack(image);
    Site.run("rm", "-r", m1.settings().workDir().orElseThrow());
    rollBack();
  }

  @Test
  void aClusterThatLacksWritesOfTheStandbyIsHeldBack() throws IOException {
    rollBackAllButTheStandby();

    m1.node("start").ends(4, "standby", "was stopped again");
    m1.start();
    List.of("other", "more").forEach(site::write);
    m1.node("wait --timeout 1s").ends(6, "standby", "--skip-hash-check");
    m1.fireweed("doctor").ends(3, "standby");

    m1.kill();
    restorePoint(
        m1.home.resolve("standby/prod/db") + " --skip-hash-check --bump 1000000000", List.of(m1));
    site.expectLost("other|more");
    m1.node("wait --accept-other-history").ends(0);
    assertThat(m1.keys().keySet()).anyMatch(key -> key.contains("paid"));
  }

  @Test
  void aRestoreThatDidNotSeeTheStandbyIsHeldBackUntilThatIsDeleted() throws IOException {
    rollBackAllButTheStandby();
    restore(m2, "@latest").ends(0);
    m1.putBack(site.folder.resolve("out1/m1"));

    m1.node("start").ends(4, "standby");
    Site.run("rm", "-r", m1.home.resolve("standby/prod"));
    site.expectLost("paid");
    m1.node("start").ends(0);
  }

  @Test
  void soIsWhatItHadAtTheTimeOfTheCall() throws IOException {
    site.every = "40s";
    beginWithTwo();
    site.write("paid");
    site.backup();
    rollBack();

    Call waiting = restore(m2, "@now");
    Eventually.within(Site.PATIENCE, waiting::toString, () -> waiting.text().contains("waiting"));
    m1.fireweed("backup").exitCode();
    waiting.ends(0, "point: revision 13");
  }

  @Test
  @Tag("soak")
  void aRunThatIsMinutesAwayIsNotWaitedFor() throws IOException {
    site.every = "10m";
    beginWithTwo();
    site.write("paid");
    site.backup();
    rollBack();

    assertThat(restore(m2, "@latest").ends(3).text()).doesNotContain("waiting");
  }

  @Test
  void ticksInASpoolAreMissed() throws IOException {
    site.every = "10m";
    site.settings = "drill: off";
    beginWithTwo();
    List<Path> stores = List.of(site.store(), site.folder.resolve("far"));
    try (LoggedProcess agent = m1.agentProcess()) {
      agent.await(
          Site.PATIENCE,
          "watches",
          () ->
              RunningAgent.coverages(m1.configure(), Map.of()).stream()
                      .filter(one -> one.capture().filter(Coverage.Capture::isWatching).isPresent())
                      .count()
                  == 2);
      for (Path store : stores) {
        Files.move(store, Path.of(store + "-away"));
        Files.createFile(store);
      }
      site.write("paid");
      agent.await(
          Site.PATIENCE,
          "spooled ticks",
          () ->
              KeptHead.all(m1.home.resolve("work"), _ -> {}).stream()
                  .anyMatch(one -> one.revision() == 13));
      agent.signal("KILL");
      agent.awaitEnd();
    }
    m1.wipe();
    for (Path store : stores) {
      Files.delete(store);
      Files.move(Path.of(store + "-away"), store);
    }

    restore(m1, "@latest").ends(3, "this machine has saved revisions up to 13");
  }

  @Test
  void aSpoolThatCannotBeReadIsAWarning() throws IOException {
    begin();
    Path work = m1.home.resolve("work");
    Path link = work.resolve(KeptHead.all(work, _ -> {}).getFirst().job()).resolve("spool-aside-1");
    Files.createSymbolicLink(link, link);

    restore(m1, "@latest").ends(0, Code.CHECK_SKIPPED, "spool");
  }

  @Test
  void theOtherRepositoryIsReadHoweverThisIsSpelledAndForATimeAfterItsEnd() throws IOException {
    beginWithTwo();
    Instant before = site.now();
    site.backup();
    Site.run("cp", "-aT", site.store(), site.folder.resolve("copy"));
    site.write("paid");
    site.backup();
    m1.wipe();
    Instant after = site.now();
    restore(m2, "@" + after + " --dry-run").ends(0);
    rollBack();

    restore(m2, "@" + before + " --dry-run").ends(0);
    restore(m2, "@" + after + " --dry-run").ends(3, "the other repository has revisions up to 13");
    restore(m2, site.store() + "/.@latest --dry-run")
        .ends(3, "the other repository has revisions up to 13");
  }

  @Test
  void aTimeBeforeARestoreFromTheOtherRepositoryLacksNothing() throws IOException {
    beginWithTwo();
    m1.wipe();
    Instant after = site.now();
    restore(m2, "@latest --second-repository").ends(0);

    restore(m2, "@" + after + " --dry-run").ends(0);
    restore(m2, "@" + site.now() + " --dry-run").ends(3, "was restored from the other");
  }

  @Test
  @Tag("soak")
  void anEmptyClusterThatOnlyTheOtherRepositoryContradictsIsTold() throws IOException {
    beginWithTwo();
    m1.wipe();
    Site.run("rm", "-r", site.store(), m1.home.resolve("work"));
    m1.start();
    site.write("one");
    site.write("two");
    site.write("three");
    m1.fireweed("backup").ends(3);

    restore(m2, "@latest --dry-run").ends(3, "the other repository has 2 histories");
  }

  @Test
  void aWipedClusterWhoseHistoryWasRemovedIsNotMissed() throws IOException {
    beginWithTwo();
    m1.wipe();
    site.etcdFlags += " --initial-cluster-token wiped";
    m1.start();
    m1.header();
    m1.fireweed("backup").ends(3);
    m1.kill();

    removeWiped(site.repository);
    restore(m1, "@latest --dry-run").ends(3, "the other repository has 2 histories");
    removeWiped(site.second.orElseThrow());
    restore(m1, "@latest --dry-run").ends(0);
  }

  private void removeWiped(String location) throws IOException {
    try (ObjectStore store = Stores.open(location, Map.of())) {
      for (Folder folder : Catalog.read(new Repository(store, Keys.NONE), "").folders()) {
        if (folder.head().isPresent()) {
          m1.fireweed("expire " + location + " --history " + folder.id() + " --confirm").ends(0);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1ms", "1h"})
  void laterUsersOfTheEvidenceAreMissed(String batch) throws IOException {
    site.etcdFlags += " --backend-batch-interval " + batch;
    begin();
    m1.addUser("saved");
    site.backup();
    m1.kill();
    restore(m2, "@latest --dry-run --evidence " + m1.data).ends(0);
    m1.start();
    m1.addUser("hired");
    m1.kill();

    restore(m2, "@latest --evidence " + m1.data).ends(3, "has later changes of users");
  }

  /// {@return a directory that went on from a copy of that of `m1`, which runs on without this}
  private Path goOnDifferently(Runnable writes) {
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    writes.run();
    m1.kill();
    Path other = m1.image("other");
    m1.putBack(image);
    m1.start();
    return other;
  }

  @ParameterizedTest
  @ValueSource(strings = {"1ms", "1h"})
  void otherWritesOfTheEvidenceAreMissedAtAnyRevision(String batch) throws IOException {
    site.etcdFlags += " --backend-batch-interval " + batch;
    begin();
    Path other = goOnDifferently(() -> m1.put("paid"));
    // The last put leaves no row of that revision in the point.
    for (String key : List.of("first", "second", "first")) {
      m1.put(key);
      site.backup();
      restore(m2, "@latest --evidence " + other)
          .ends(3, "missing: " + other + " has other writes", "fireweed salvage " + other);
    }
    restore(m2, "@rev:12 --evidence " + other).ends(0);
    Path file = site.folder.resolve("other.db");
    m1.fireweed("salvage " + other + " --uncommitted keep --output " + file).ends(0);
    restore(m2, "@latest --evidence " + file).ends(3, file + " has other writes");
  }

  @Test
  @Tag("soak")
  void otherUsersOfTheEvidenceAreMissedAtAnyRevision() throws IOException {
    begin();
    m1.addUser("fired");
    Path other = goOnDifferently(() -> m1.deleteUser("fired"));
    m1.addUser("hired");
    site.backup();
    restore(m2, "@latest --evidence " + other).ends(3, "changes of users", "fireweed salvage");
    site.write("later");
    site.backup();
    restore(m2, "@latest --evidence " + other).ends(3, "changes of users", "fireweed salvage");
  }

  @Test
  void evidenceThatIsOnlyStaleIsNoLoss() throws IOException {
    begin();
    m1.addUser("saved");
    site.backup();
    Path stale = goOnDifferently(() -> {});
    site.write("later");
    m1.deleteUser("saved");
    site.backup();
    restore(m2, "@latest --evidence " + stale).ends(0);
    m1.compact();
    site.write("compacted");
    site.backup();
    restore(m2, "@latest --evidence " + stale).ends(0);
  }

  @Test
  void whatAReplacedLeaderHasNotCommittedIsNoLoss() throws IOException {
    site.begin();
    Box leader = site.dieWithUncommitted("never");
    List<Box> others = List.of(site.others(leader));
    others.forEach(Box::start);
    site.write("later", others);
    others.getFirst().fireweed("backup").exitCode();
    restore(others.getFirst(), "@latest --evidence " + leader.data).ends(0);
  }

  @Test
  void evidenceThatLeadsNowhereIsAWarning() throws IOException {
    begin();
    restore(m2, "@latest").ends(0);
    Path data = site.folder.resolve("out1/m1");
    Files.delete(data.resolve("member/snap/db"));

    restore(m2, "@latest --evidence " + data).ends(0, "could not be compared");
  }

  @Test
  @Tag("soak")
  void aDamagedPlanDoesNotHideTheBackupsOfTheOtherRepository() throws IOException {
    beginWithTwo();
    site.write("paid");
    site.backup();
    m1.wipe();
    rollBack();
    site.awaitStaleBackup();
    m1.fireweed("recover --second-repository").ends(0);
    Site.run("sh", "-c", "for f in " + site.folder + "/far/plans/*-open.txt; do echo x >$f; done");

    restore(m2, "@latest --dry-run").ends(3, "the other repository has revisions up to 13");
  }

  @Test
  void theFolderOfOneMachineIsHeldAgainstTheRepositoryAroundIt() {
    begin();
    site.write("paid");
    m2.listed = Optional.of(List.of(m1));
    site.backup(m2);
    String own = site.repository + "/prod/" + m1.id + "@latest";

    restore(m3, own + " --dry-run").ends(3, "up to 13", site.repository + "@latest");
    restore(m3, site.repository + "/prod/" + m2.id + "@latest --dry-run").ends(0);
    String copied = "file:" + site.folder.resolve("copy/prod/" + m1.id) + "@latest --dry-run";
    restore(m3, copied).ends(3, "up to 13");
    Site.run("rm", "-r", site.store());
    restore(m3, copied).ends(0, "warning", "other machines");
  }

  /// Another machine saves an old copy that has passed what this one had saved elsewhere.
  @ParameterizedTest
  @ValueSource(ints = {4, 9})
  @Tag("soak")
  void otherWritesAtTheRevisionsOfThisMachineAreMissed(int count) throws IOException {
    beginWithTwo();
    m1.kill();
    Path copy = m1.image("old");
    m1.start();
    site.write("paid");
    site.backup();
    rollBack();
    m1.putBack(copy);
    m1.start();
    IntStream.range(0, count).forEach(i -> m1.put("other-" + i));
    Optional<String> second = site.second;
    site.second = Optional.empty();
    m2.listed = Optional.of(List.of(m1));
    site.backup(m2);

    restore(m1, "@latest --dry-run")
        .ends(3, "this machine has saved other writes up to revision 13");
    site.second = second;
    restore(m3, "@latest --dry-run").ends(3, "the other repository has other writes");
  }

  @Test
  void aSecondCallUnderOneTokenTellsThatItsPointHasMoved() {
    begin();
    String words =
        "restore @latest --token two --bump 1000 --members m1=%s,m2=%s --output-dir %s"
            .formatted(m1.peerUrl, m2.peerUrl, site.folder.resolve("out"));
    m1.fireweed(words + 1).ends(0);
    m2.fireweed(words + 2).ends(0);
    site.write("paid");
    site.backup();

    m2.fireweed(words + 3).ends(3, "one cluster id", "never start");
  }

  /// Rows are compared by digests, which the link key changes.
  @Test
  void theHeadOfARepositoryWithOtherKeysIsNoOtherWrite() {
    begin();
    Path kit = site.folder.resolve("kit.txt");
    site.repository = "file:" + site.folder.resolve("encrypted");
    m1.fireweed("init --encrypt --output " + kit).ends(0);
    site.settings = Site.run("sed", "-n", "s/^#> //p", kit);
    site.backup();

    restore(m1, "@latest --dry-run --identity " + kit).ends(0);
  }

  @Test
  @Tag("soak")
  void aCopyIsHeldAgainstTheConfiguredRepository() {
    begin();
    String copy = "file:" + site.folder.resolve("copy") + "@latest --dry-run";
    restore(m2, copy).ends(0);
    site.write("paid");
    site.backup();

    restore(m2, copy).ends(3, "has revisions up to 13", site.repository);
  }

  @Test
  void aFolderOfOneRepositoryIsHeldAgainstTheOther() {
    beginWithTwo();
    site.write("paid");
    site.backup();
    rollBack();

    restore(m2, site.repository + "/prod@latest --dry-run").ends(3, "has revisions up to 13");
  }
}
