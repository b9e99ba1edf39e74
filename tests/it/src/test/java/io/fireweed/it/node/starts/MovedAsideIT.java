package io.fireweed.it.node.starts;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whichever command starts a member, it looks at what the operator has moved out of its way.
@Tag("guards")
@Tag("release")
class MovedAsideIT extends Scenarios {
  private static void moveAsideFor(Box box, Path other) {
    box.noteCommitted();
    box.kill();
    Site.run("mv", box.data, box.data + ".bak");
    Site.run("mv", other, box.data);
  }

  private static Path copyOf(Box box) {
    box.kill();
    Path copy = box.image("old");
    box.start();
    box.header();
    return copy;
  }

  private Path restored(String point) {
    Path out = site.folder.resolve("out");
    m1.fireweed("restore %s --members m1=%s --output-dir %s".formatted(point, m1.peerUrl, out))
        .ends(0);
    return out.resolve("m1");
  }

  @ParameterizedTest
  @CsvSource({
    "copy, user add alice:x",
    "@latest, user add alice:x",
    "@latest, put paid v",
    "@latest --token etcd-cluster, put paid v"
  })
  @ReleaseCases(4)
  void aStartIsRefusedBesideLaterKeysOrUsers(String source, String change) {
    site.size = 1;
    site.begin();
    Path other = source.equals("copy") ? copyOf(m1) : restored(source);
    m1.etcdctl(change).requireSuccess();
    moveAsideFor(m1, other);

    Call refused = m1.node("start").ends(4, m1.data + ".bak", "fireweed salvage");

    assertThat(m1.findPid()).isEmpty();
    m1.follow(refused, "node start --accept-other-history").ends(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"copy", "@latest", "@rev:5"})
  void whatIsContainedOrWasUndoneOnPurposeKeepsNoMemberDown(String source) {
    site.size = 1;
    site.begin();
    m1.addUser("alice");
    site.backup();
    moveAsideFor(m1, source.equals("copy") ? copyOf(m1) : restored(source + " --users then"));
    if (source.equals("@rev:5")) {
      site.expectLost("segment");
    }

    m1.node("start").ends(0);
    m1.put("later");
    m1.addUser("bob");
    m1.kill();
    m1.node("start").ends(0);
    m1.node("join").ends(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"put paid v", "user add alice:x"})
  void aSecondRestoreDoesNotHideWhatTheFirstHasTakenSince(String change) {
    runARestoredClusterWithoutBackups(change);
    moveAsideFor(m1, restored("@latest --token two"));

    m1.node("start").ends(4, m1.data + ".bak", "no backup has");
    m1.start();
    m1.header();
    m1.node("join").ends(4, m1.data + ".bak", "no backup has");
  }

  private void runARestoredClusterWithoutBackups(String change) {
    site.size = 1;
    site.begin();
    m1.kill();
    restorePoint("@latest --token one", List.of(m1));
    m1.header();
    m1.etcdctl(change).requireSuccess();
  }

  @Test
  void aRestoreThatTookNoWriteMayBeRepeated() {
    runARestoredClusterWithoutBackups("get base");
    moveAsideFor(m1, restored("@latest --token two"));

    m1.node("start").ends(0);
  }

  @Test
  @Tag("soak")
  void aPlanDoesNotPassOverARestoredClusterThatHasOnlyChangedUsers() throws IOException {
    runARestoredClusterWithoutBackups("user add alice:x");
    moveAsideFor(m1, Files.createDirectory(m1.home.resolve("empty")));
    m1.fireweed("recover").ends(0);

    m1.node("recover").ends(4, m1.data + ".bak");
  }

  @Test
  void withoutTheStoreThisMachineKnowsWhatItHasSaved() {
    site.size = 1;
    site.begin();
    m1.put("paid");
    moveAsideFor(m1, restored("@latest"));
    m1.otherRepository = Optional.of("file:" + site.folder.resolve("unmounted"));

    m1.node("start").ends(4, m1.data + ".bak");
  }

  @Test
  void whatWasUndoneUnderTheOldTokenKeepsNoMemberFromItsQuorum() {
    site.begin();
    site.all().forEach(Box::kill);
    Path old = m1.image("old");
    restorePoint("@rev:5 --token etcd-cluster", site.all());
    site.expectLost("segment");
    m1.header();
    m1.kill();
    Site.run("mv", old, m1.data + ".bak");
    m2.header();

    m1.node("start").ends(0);
  }

  @Test
  void aCopyFromBeforeTheOthersWereReplacedKeepsNoMemberDown() {
    site.begin();
    m1.addUser("first");
    Site.run("mv", copyOf(m1), m1.data + ".bak");
    for (Box box : List.of(m2, m3)) {
      box.wipe();
      box.node("join").ends(0);
    }
    m1.addUser("second");
    m1.node("join").ends(0);
    m1.kill();
    m2.header();

    m1.node("start").ends(0);
  }

  @Test
  void aQuorumOfOldCopiesDoesNotExcuseIt() {
    site.begin();
    Path own = copyOf(m1);
    List<Path> others = copiesOfTheOthers();
    m1.put("paid");
    moveAsideFor(m1, own);
    startOldCopies(others);

    m1.node("start").ends(4, m1.data + ".bak");
    m1.start();
    m1.header();
    m1.node("join").ends(4, m1.data + ".bak");
  }

  @Test
  void norDoesAPlanThatIsStillOpen() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    m1.node("restore --lost m2,m3").ends(0);
    Path copy = copyOf(m1);
    m1.put("paid");
    moveAsideFor(m1, copy);

    m1.node("restore").ends(4, m1.data + ".bak");

    assertThat(m1.findPid()).isEmpty();
    m1.node("restore --directory use").ends(0);
    site.expectLost("paid");
  }

  @Test
  void norAWeekWithoutBackups() {
    site.size = 1;
    site.begin();
    Path copy = copyOf(m1);
    m1.put("paid");
    moveAsideFor(m1, copy);

    m1.withClock("+8d", "node start").ends(4, m1.data + ".bak");
  }

  @Test
  void whatAPlanHasPutAsideCountsIfTheRepositoryHasLostThatPlan() {
    site.size = 1;
    site.begin();
    site.write("newer");
    Site.run("cp", "-a", site.store(), site.folder.resolve("copy"));
    m1.kill();
    recoverAndLoseTheNewDirectory();
    m1.otherRepository = Optional.of("file:" + site.folder.resolve("copy"));

    m1.node("recover").ends(0);

    site.requireRecovered();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatAPlanHasPutAsideCountsIfItsStepBackIsCancelled(boolean isAsPrinted) throws IOException {
    site.size = 1;
    site.begin();
    site.write("newer");
    m1.kill();
    m1.fireweed("recover --at rev:5").ends(0);
    recoverAndLoseTheNewDirectory();
    String back = site.plan().id();
    Call refused = m1.node("recover").ends(4, "--id " + back);

    if (isAsPrinted) {
      m1.follow(refused, "recover cancel").ends(0);
      m1.follow(refused, "recover cancel --id").ends(0);
    } else {
      m1.follow(refused, "recover cancel --id").ends(0);
      m1.follow(m1.node("recover").ends(4, "has not read"), "recover cancel").ends(0);
    }
    m1.node("recover").ends(0);

    site.requireRecovered();
  }

  private void recoverAndLoseTheNewDirectory() {
    m1.node("recover").ends(0);
    m1.kill();
    Site.run("rm", "-r", m1.data);
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "recover"})
  @Tag("soak")
  void aDirectoryIsFoundInTheFolderThatItWasMovedInto(String verb) throws IOException {
    site.size = 1;
    site.begin();
    Path old = copyOf(m1);
    m1.put("paid");
    m1.noteCommitted();
    m1.kill();
    Path folder = Files.createDirectory(m1.data.resolveSibling("broken"));
    Site.run("mv", m1.data, folder);
    Site.run("mv", old, m1.data);

    m1.node(verb).ends(4, folder.resolve(m1.data.getFileName()).toString());
  }

  @Test
  void theDirectoryThatTheBackupsSawCountsHoweverFarAwayTheNewOneIs() {
    site.size = 1;
    site.begin();
    Path restored = restored("@latest");
    m1.put("paid");
    m1.noteCommitted();
    m1.kill();
    Path old = m1.data;
    m1.data = restored;

    m1.node("start").ends(4, old.toString(), "was restored from revision 9");
  }

  @Test
  @Tag("soak")
  void aLinkToADiskThatIsNotMountedIsNamed() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Site.run("rm", "-r", m1.data);
    Path target = site.folder.resolve("unmounted");
    Files.createSymbolicLink(m1.data, target);

    m1.node("recover").ends(4, "a link to " + target);

    Files.createDirectory(target);
    m1.node("recover").ends(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("soak")
  void theTargetOfALinkIsFoundWhenTheLinkIsGone(boolean isOfTheLog) throws IOException {
    site.size = 1;
    if (isOfTheLog) {
      m1.keepWalApart();
    }
    site.begin();
    m1.kill();
    Path link = isOfTheLog ? m1.walDir() : m1.data;
    Path target = Files.createDirectories(site.folder.resolve("far/away")).resolve("target");
    Files.move(link, target);
    Files.createSymbolicLink(link, target);
    m1.start();
    m1.header();
    site.backup(m1);
    site.write("paid");
    m1.kill();
    Files.delete(link);
    Files.createDirectory(link);

    m1.node("recover").ends(4, target.toString());

    Files.delete(link);
    Files.createSymbolicLink(link, target);
    m1.node("recover").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @ParameterizedTest
  @CsvSource({
    "snap/db, snap/db.bak",
    "snap, snap.bak",
    "snap, old/2026/12/snap",
    "snap/db, ../../db.bak"
  })
  @ReleaseCases(1)
  void aDbIsFoundUnderAnyNameInOrBesideTheDataDirectory(String from, String to) throws IOException {
    site.size = 1;
    site.begin();
    site.write("paid");
    m1.etcdctl("defrag").requireSuccess();
    m1.kill();
    Path member = m1.data.resolve("member");
    Files.createDirectories(member.resolve("old/2026/12"));
    Site.run("mv", member.resolve(from), member.resolve(to));
    Site.run("rm", "-r", m1.walDir());

    m1.node("recover")
        .ends(
            4,
            Code.NEWER_DATA_DIR_NEARBY,
            member.resolve(to).normalize().toString(),
            "revision 13");

    Site.run("mv", member.resolve(to), member.resolve(from));
    m1.node("recover").exitCode();
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDiskThatIsNotMountedIsNotTakenForAWipedOne(boolean comesBack) throws IOException {
    Path disk = m1.data.getParent();
    Path away = Files.createDirectory(site.folder.resolve("away"));
    Assumptions.assumeTrue(Site.succeeds("mount -t tmpfs none '" + disk + "'"), "cannot mount");
    try {
      site.size = 1;
      site.begin();
      site.write("paid");
      m1.kill();
      Site.run("cp", "-a", m1.data, away);
      Site.run("umount", "-l", disk);

      m1.node("recover").ends(4, Code.DISK_NOT_MOUNTED, "mounted at " + disk.toRealPath());

      if (comesBack) {
        Site.run("mount", "-t", "tmpfs", "none", disk);
        Site.run("mv", away.resolve("data"), m1.data);
      }
      m1.node(comesBack ? "recover" : "recover --directory use").ends(0);
      assertThat(m1.keys().containsKey("paid")).isEqualTo(comesBack);
    } finally {
      m1.kill();
      Site.succeeds("umount -l '" + disk + "'");
    }
  }

  @Test
  void whatAKilledBuildHasLeftIsNoDirectoryWithWrites() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path half = m1.data.resolveSibling(".data.fireweed-new.restoring");
    Site.run("cp", "-a", m1.data, half);
    Files.writeString(half.resolve("member/snap/db"), "half");
    Site.run("sh", "-c", "truncate -s 200 '" + half + "'/member/wal/*.wal");

    m1.node("recover").ends(0);
  }

  @ParameterizedTest
  @CsvSource({"., ../old/etcd-1229", "member, ../old/member.bak", "member, lost+found/#1234"})
  @Tag("soak")
  void aDirectoryIsFoundWhenItWasBothMovedAndRenamed(String from, String to) throws IOException {
    site.size = 1;
    site.etcdFlags = "--backend-batch-interval 1h";
    site.begin();
    site.write("paid");
    m1.kill();
    Path place = m1.data.resolve(from).normalize();
    Path moved = m1.data.resolve(to).normalize();
    Files.createDirectories(moved.getParent());
    Files.move(place, moved);

    m1.node("recover").ends(4, moved.toString());

    Files.move(moved, place);
    m1.node("recover").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void anOldCopyIsNotStartedBesideALaterDb() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path copy = m1.image("copy");
    m1.start();
    site.write("paid");
    m1.etcdctl("defrag").requireSuccess();
    m1.kill();
    Path later = Files.move(m1.db(), m1.home.resolve("db"));
    m1.putBack(copy);
    Files.move(later, m1.data.resolveSibling("db.bak"));

    m1.node("start").ends(4, "db.bak");
  }

  @Test
  void aMemberFolderInsideAnOldCopyIsStillComparedWhenThatIsPutAside() {
    site.size = 1;
    site.begin();
    Path copy = copyOf(m1);
    m1.put("paid");
    moveAsideFor(m1, copy);
    Site.run("mv", m1.data + ".bak/member", m1.data.resolve("member/old"));
    m1.start();
    site.write("further");
    m1.kill();

    m1.node("recover").ends(3, "member/old", "fireweed salvage");
  }

  @Test
  void aRenamedLogFileIsNotTakenForAWipedDisk() throws IOException {
    site.size = 1;
    site.begin();
    site.write("paid");
    m1.kill();
    Files.delete(m1.db());
    Path log = m1.walDir().resolve("0000000000000000-0000000000000000.wal");
    Path renamed = Files.move(log, Path.of(log + ".broken"));
    site.awaitStaleBackup();

    m1.node("recover").ends(4, renamed.toString());
    Files.move(renamed, log);
    m1.node("recover").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @ParameterizedTest
  @ValueSource(strings = {"at", "ignored", "moved", "restored"})
  @ReleaseCases({1, 4})
  void membersThatOnlyAnUnusedDirectoryListsAreAsked(String how) throws IOException {
    site.size = 1;
    site.etcdFlags = "--backend-batch-limit 1";
    site.begin();
    growFromOne();
    m1.kill();
    m2.header();
    site.awaitStaleBackup();
    if (how.equals("at")) {
      m1.fireweed("recover --at rev:5").ends(0);
    } else if (how.equals("moved")) {
      Site.run("mv", m1.data, m1.data + ".lost");
    } else if (how.equals("restored")) {
      Path old = m1.image("old");
      restoreDirectories("@latest", List.of(m1));
      Site.run("mv", old, m1.data + ".old");
    }

    m1.node(
            switch (how) {
              case "restored" -> "start";
              case "ignored" -> "recover --directory ignore";
              default -> "recover";
            })
        .ends(4, how.equals("restored") ? "lists a member" : Code.CLUSTER_HAS_QUORUM.tag());
    assertThat(m1.findPid()).isEmpty();
  }
}
