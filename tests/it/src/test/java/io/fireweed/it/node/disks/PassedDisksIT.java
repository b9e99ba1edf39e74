package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Disks whose revision the backups or a bump have passed. That does not show their writes saved.
@Tag("recovery")
@Tag("release")
class PassedDisksIT extends Scenarios {
  private void beginAlone() {
    site.size = 1;
    site.begin();
  }

  private Call recoverAlone() throws IOException {
    m1.noteCommitted();
    m1.kill();
    site.awaitStaleBackup();
    return m1.node("recover");
  }

  private Path copy() {
    m1.noteCommitted();
    m1.kill();
    Path copy = m1.image("old");
    m1.start();
    return copy;
  }

  private void deletePoints() {
    Site.run("sh", "-c", "cd '" + site.store() + "/plans' && rm plan-*-point* plan-*-report*");
  }

  /// The point has no row of the revisions that the copy has written otherwise.
  @ParameterizedTest
  @CsvSource({"own, 3", "own beat, 3", "tick beat, 0"})
  @Tag("soak")
  void anOldCopyThatStaysBelowTheBackupsIsComparedWithTheirRows(String keys, int exitCode)
      throws IOException {
    beginAlone();
    m1.put("tick", "beat");
    Path copy = copy();
    m1.put("tick");
    site.backup();
    m1.put("beat", "tick", "beat");
    site.backup();
    m1.putBack(copy);
    m1.start();
    m1.put(keys.split(" ", -1));

    recoverAlone().ends(exitCode, exitCode == 0 ? "is at revision" : "contradicts the backups");
  }

  /// Those revisions lie before the first base, in a segment, and beyond the backups.
  @ParameterizedTest
  @ValueSource(ints = {2, 6, 12})
  void anEmptyStartAfterARecoveryHasWritesOfItsOwn(int count) throws IOException {
    beginAlone();
    recoverAlone().ends(0);
    site.backup();
    m1.wipe();
    m1.start();
    IntStream.range(0, count).forEach(i -> m1.put("own-" + i));

    recoverAlone().ends(3, "fireweed salvage");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDirectoryFromBeforeAStepBackIsToldIfItHasWrittenSince(boolean writes) throws IOException {
    beginAlone();
    Path copy = copy();
    m1.fireweed("recover --at rev:5").ends(0);
    site.expectLost("segment");
    recoverAlone().ends(0);
    site.backup();
    m1.putBack(copy);
    m1.start();
    if (writes) {
      m1.put("own");
    }

    recoverAlone().ends(writes ? 3 : 0);
  }

  /// {@return the directory of `m3`, which alone has the last writes, and which a plan has not
  /// seen}
  private Path recoverWithoutTheLastDisk() throws IOException {
    site.begin();
    site.write("paid");
    m3.noteCommitted();
    site.all().forEach(Box::kill);
    Path disk = m3.image("unmounted");
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    site.recover();
    site.expectLost("paid");
    site.backup();
    return disk;
  }

  @Test
  void aDeletedPointVouchesForNoDisk() throws IOException {
    m3.putBack(recoverWithoutTheLastDisk());
    deletePoints();
    m3.node("join").ends(4, "which was deleted", "fireweed salvage");

    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    List<Call> calls = site.all().stream().map(box -> box.node("recover")).toList();
    calls.getLast().ends(3, "fireweed salvage");
    site.finish(calls.subList(0, 2), 0);
  }

  @Test
  @Tag("soak")
  void aJoinTellsOfLateWritesEvenIfItsMemberDoesNotStart() throws IOException {
    site.begin();
    site.write("paid");
    site.all().forEach(Box::kill);
    site.lose(m1, m2);
    site.awaitStaleBackup();
    site.onEach(List.of(m1, m2), "recover --lost m3 --without m3", 0);
    m3.launcher = "false";
    m3.startWords = " && false";

    m3.node("join").ends(6, "came too late for the point", "fireweed salvage");
  }

  @Test
  @Tag("soak")
  void aRecoveryTellsOfItsLossesEvenIfItsMemberDoesNotStart() throws IOException {
    beginAlone();
    m1.wipe();
    m1.start();
    m1.put("own");
    m1.launcher = "false";
    m1.startWords = " && false";

    recoverAlone().ends(6, Code.WRITES_MISSING, "left out");
  }

  /// If it was forced, it would tell the others that they were removed, and they would end.
  @Test
  @Tag("soak")
  void aMemberThatWasReplacedIsNotStarted() {
    site.begin();
    site.all().forEach(Box::kill);
    m3.force();
    m3.noteCommitted();
    m3.kill();
    Path forced = m3.image("forced");
    List.of(m1, m2).forEach(Box::start);
    m3.node("join --directory ignore").ends(0);
    m3.putBack(forced);
    m1.header();

    m3.node("start --timeout 5s").ends(4, "no longer lists", "fireweed node join");
    assertThat(m3.findPid()).isEmpty();
    m3.node("join").ends(0);
    site.requireOneCluster(site.all());
  }

  @Test
  void aMemberThatRanWithoutEndingItsRecoveryIsComparedBeforeAJoin() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.recover();
    // As if its command had been killed after the start.
    Files.delete(site.store().resolve(site.plan().path(Step.IN, "m3")));
    m1.kill();
    m3.put("paid");
    m3.noteCommitted();
    site.all().forEach(Box::kill);
    m1.force();

    m3.node("join").ends(4, Code.DATA_DIR_HAS_MORE_WRITES);
  }

  @Test
  @Tag("soak")
  void aJoinAfterARestoreCountsTheEndOfTheLog() throws IOException {
    site.begin();
    Box last = site.dieWithUncommitted("paid");
    List<Box> others = List.of(site.others(last));
    others.forEach(Box::start);
    site.backup(others.getFirst());
    others.forEach(Box::kill);
    restore(site.repository, others);
    others.getFirst().header();

    last.node("join --peer-urls " + last.peerUrl).ends(4, "was restored from revision");
    last.node("join --uncommitted drop --peer-urls " + last.peerUrl).ends(0);
  }

  @Test
  void aDbThatIsRescuedAfterTheReportIsCompared() throws IOException {
    site.begin();
    site.write("paid");
    m3.compact();
    site.all().forEach(Box::kill);
    Path rescued = m3.image("rescued");
    Site.run("rm", "-r", rescued.resolve("member/wal"));
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    m3.node("recover --lost m1,m2").says("for the reports of").abandon();
    m3.putBack(rescued);

    List<Call> calls = site.all().stream().map(box -> box.node("recover")).toList();
    calls.getLast().ends(3, "fireweed salvage");
  }

  @Test
  void aDirectoryBesideTheTargetOfALinkIsFound() throws IOException {
    Path target = Files.createDirectories(m1.home.resolve("elsewhere/etcd"));
    Files.createSymbolicLink(m1.data, target);
    beginAlone();
    site.write("paid");
    m1.kill();
    Files.move(target, target.resolveSibling("etcd.old"));
    Files.createDirectory(target);
    site.awaitStaleBackup();

    m1.node("recover").ends(4, "etcd.old");
  }

  @Test
  void doctorComparesTheMembers() {
    site.begin();
    m1.put("flipped-a");
    m3.compact();
    site.write("later");
    m3.kill();
    Site.run("sh", "-c", "LC_ALL=C sed -i s/flipped-a/flipped-b/g '" + m3.db() + "'");
    m3.start();
    m3.header();

    m1.fireweed("doctor").ends(3, "the members have different data", "loses");
  }

  @Test
  void aDiskThatReturnsAndIsMovedAsideIsNotPassedOver() throws IOException {
    Path disk = recoverWithoutTheLastDisk();
    m3.wipe();
    Files.move(disk, m3.data.resolveSibling("data.lost"));

    m3.node("join").ends(4, "data.lost", "fireweed salvage");
    m3.node("join --directory ignore").ends(0);
  }

  @Test
  void aBumpThatWasBackedUpDoesNotHideTheLastDisk() throws IOException {
    site.begin();
    Path file = site.folder.resolve("saved.db");
    m1.fireweed("extract @latest --bump 1000000000 --output " + file).ends(0);
    site.write("paid");
    m3.noteCommitted();
    site.all().forEach(Box::kill);
    for (Box box : List.of(m1, m2)) {
      box.wipe();
      String words =
          "snapshot restore %s --name %s --initial-cluster %s --initial-advertise-peer-urls %s --data-dir %s"
              .formatted(file, box.name, site.initialCluster(box), box.peerUrl, box.data);
      box.etcdutl(words);
      box.start();
    }
    m1.header();
    m1.fireweed("backup").ends(0);
    String history =
        " --history "
            + Collections.max(
                    site.catalog().folders(), Comparator.comparingLong(Folder::lastRevision))
                .id();

    m3.node("join --peer-urls " + m3.peerUrl + history).ends(4, Code.DATA_DIR_HAS_MORE_WRITES);
  }

  /// Raft cannot tell that from the entry of a leader that was replaced.
  @Test
  void theEndOfALogThatALaterTermLacksIsLeftOutWithAWarning() throws IOException {
    site.begin();
    Box last = site.dieWithUncommitted("doubtful");
    List<Box> others = List.of(site.others(last));
    others.forEach(Box::start);
    others.getFirst().noteCommitted();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();

    assertThat(site.recover()).contains("a later leader did not have", "fireweed salvage");

    site.requireRecovered();
  }

  @Test
  @Tag("sample")
  void aLogThatWasMovedAsideWithoutItsDataDirectoryIsFound() throws IOException {
    m1.keepWalApart();
    beginAlone();
    site.write("paid");
    m1.kill();
    new LocalDisk().deleteTree(m1.data);
    Path moved = Files.move(m1.walDir(), m1.walDir().resolveSibling("log.lost"));
    site.awaitStaleBackup();

    m1.node("recover").ends(4, "log.lost", "move it back");

    Files.move(moved, m1.walDir());
    m1.node("recover").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCopyOfTheLogBesideItHoldsNoRecoveryBack(boolean isApart) throws IOException {
    if (isApart) {
      m1.keepWalApart();
    }
    beginAlone();
    site.write("paid");
    m1.noteCommitted();
    m1.kill();
    Site.run("cp", "-a", m1.walDir(), m1.walDir() + ".bak");
    m1.node("start").ends(0);
    m1.kill();
    site.awaitStaleBackup();

    m1.node("recover").ends(0);

    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void theRevisionsThatADiskHasAddedAfterAHoleAreWhole() throws IOException {
    beginAlone();
    site.write("compacted");
    m1.compact();
    long earlier = site.write("earlier");
    site.write("newest");
    recoverAlone().ends(0);
    site.backup();

    m1.fireweed("ls @rev:" + earlier).ends(0);
  }

  /// The plan stays open, since the others never join. Users change no revision.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCancelledClusterThatHasOnlyChangedUsersHasNotRunInVain(boolean hasRival)
      throws IOException {
    site.begin();
    if (hasRival) {
      m3.addUser("old");
      m3.noteCommitted();
    }
    site.all().forEach(Box::kill);
    site.lose(m1, m2);
    site.awaitStaleBackup();
    m1.node("restore --lost m2,m3").ends(0);
    m1.addUser("new");
    m1.noteCommitted();
    m1.kill();
    m1.fireweed("recover cancel").ends(0);

    List<Call> calls = site.all().stream().map(box -> box.node("recover")).toList();

    assertThat(calls).extracting(Call::exitCode).as(calls::toString).isSubsetOf(0, 3);
    assertThat(m1.etcdctl("user list").out()).contains("new");
    assertThat(calls.getLast().exitCode()).as(calls::toString).isEqualTo(hasRival ? 3 : 0);
  }
}
