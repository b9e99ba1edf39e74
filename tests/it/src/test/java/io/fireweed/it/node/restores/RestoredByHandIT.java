package io.fireweed.it.node.restores;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `fireweed restore` writes no plan, and sees only its own machine.
@Tag("guards")
@Tag("release")
class RestoredByHandIT extends Scenarios {
  private void beginAlone() {
    site.size = 1;
    site.begin();
  }

  /// {@return the folder with the directories}
  private Path restoreOnSecondMachine(String flags) {
    Path out = m2.home.resolve("out");
    m2.fireweed(
            "restore @latest --members %s --output-dir %s%s"
                .formatted(site.initialCluster(m1), out, flags))
        .ends(0);
    return out;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --token second"})
  void aSecondRestoreIsNotStartedBesideASurvivorOfTheFirst(String token) {
    site.begin();
    site.lose(m1, m2, m3);
    restore("", site.all());
    site.all().forEach(Box::header);
    m1.put("paid");
    site.lose(m2, m3);
    m2.putBack(restoreOnSecondMachine(token).resolve("m2"));

    m2.node("start --timeout 5s").ends(4, m1.clientUrl, "fireweed node recover");
  }

  @Test
  void aJoinCountsAWriteThatOnlyTheLogOfTheFirstRestoreHas() {
    site.begin();
    site.lose(m1, m2, m3);
    site.etcdFlags = "--backend-batch-interval 1h";
    restore("", site.all());
    site.all().forEach(Box::header);
    m1.put("paid");
    m1.kill();
    site.lose(m2, m3);
    Path out = restoreOnSecondMachine(" --token second");
    for (Box box : List.of(m2, m3)) {
      box.putBack(out.resolve(box.name));
      box.start();
    }
    m2.header();

    m1.node("join --peer-urls " + m1.peerUrl)
        .ends(4, Code.DATA_DIR_OF_OTHER_CLUSTER, "writes of its own");
  }

  @Test
  void aRestoreOfAnotherHistoryIsNotTheNamedOne() throws IOException {
    beginAlone();
    String good = site.catalog().folders().getFirst().history();
    m1.wipe();
    m1.start();
    m1.put("junk");
    m1.fireweed("backup").ends(3);
    m1.wipe();
    String junk =
        site.catalog().folders().stream()
            .map(Folder::id)
            .filter(id -> !id.equals(good))
            .findFirst()
            .orElseThrow();
    restoreDirectories("@latest --history " + junk, List.of(m1));

    m1.node("start --history " + good).ends(4, "restored from history " + junk);
    m1.node("start --history " + junk).ends(0);
    m1.node("wait --timeout 1s --history " + good).ends(6, "restored from history " + junk);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOutdatedRestoreThatWasBackedUpIsNotRecoveredUnasked(boolean isOldWanted)
      throws IOException {
    beginAlone();
    Path out = restoreOnSecondMachine("");
    Map<String, String> restored = Map.copyOf(site.acknowledged);
    site.write("paid");
    site.backup();
    m1.putBack(out.resolve("m1"));
    m1.start();
    m1.header();
    m1.fireweed("backup").ends(3, "went on after that restore");
    m1.kill();
    site.awaitStaleBackup();

    m1.fireweed(
            "restore @latest --dry-run --members m1=" + m1.peerUrl + " --output-dir " + out + "2")
        .ends(3, "went on after that restore");
    Call refused = m1.node("recover").ends(4, "went on after that restore");
    if (isOldWanted) {
      m1.follow(refused, "recover --history").ends(0);
      m1.node("recover --directory ignore").ends(0);
    } else {
      m1.fireweed("recover").ends(0, "went on after that restore");
      m1.node("recover").ends(0);
      site.forgetAllBut(restored);
    }
    site.requireOneCluster(List.of(m1));
    site.backup();
    m1.node("wait").ends(0);
  }

  @Test
  @Tag("soak")
  void aWholeSnapshotIsJudgedAsARestoreIs() throws IOException {
    beginAlone();
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);

    m1.fireweed("extract @latest --output " + m1.home.resolve("a.db"))
        .ends(3, "has replaced this cluster");
    m1.fireweed("extract @rev:9 --output " + m1.home.resolve("b.db")).ends(0);
  }

  @Test
  @Tag("soak")
  void aRehearsalBesideAClusterThatWasBackedUpSinceIsAWarning() {
    beginAlone();
    restore("", List.of(m2));
    m2.header();
    m1.node("wait --timeout 1s").ends(6, m2.peerUrl);

    site.backup(m1);

    m1.node("wait").ends(0, "warning", m2.peerUrl);
  }

  /// Restores an earlier point for `m2` and for `m3`, while `m1` goes on for a moment.
  private void prepareAMove() throws IOException {
    beginAlone();
    restoreDirectories("@rev:5", List.of(m2));
    restoreDirectories("@rev:5", List.of(m3));
    site.write("meanwhile");
    site.backup(m1);
    m1.kill();
    site.awaitStaleBackup();
  }

  @Test
  void aRestoreThatRunsCountsAlthoughItsOriginHasSavedMore() throws IOException {
    prepareAMove();
    m2.start();
    m2.header();

    m3.node("start").ends(4, m2.peerUrl);
    m1.node("start").ends(4, m2.peerUrl);
    m1.node("recover").ends(4, m2.peerUrl);
    m1.start();
    m1.node("wait").ends(0, "warning", m2.peerUrl);
  }

  @Test
  void aRestoreThatNeverRanIsATrialOnceItsOriginHasSavedMore() throws IOException {
    prepareAMove();

    m1.node("recover").ends(0);

    site.requireRecovered();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("soak")
  void oneMemberOfALaterClusterHoldsTheOldOneBack(boolean isRecorded) throws IOException {
    site.begin();
    List<Path> old = copiesOfTheOthers();
    site.lose(m1, m2, m3);
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    restore(isRecorded ? "" : "file:" + copy, site.all());
    site.write("paid");
    m2.putBack(old.getFirst());
    m3.putBack(old.getLast());
    Eventually.within(
        Site.PATIENCE,
        () -> "no leader",
        () -> m1.etcdctl("endpoint status").out().contains("no leader"));

    m2.node("start --timeout 5s").ends(4, m1.clientUrl, "fireweed node recover");
    List.of(m2, m3).forEach(Box::start);
    m2.header();
    m2.node("wait --timeout 1s").ends(6, m1.clientUrl);
    m2.node("wait --accept-other-history").ends(0);

    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    Call first = m1.node("recover --directory use").says("plan ");
    site.finish(List.of(first, m2.node("recover"), m3.node("recover")), 0);
    site.requireRecovered();
  }

  @ParameterizedTest
  @CsvSource({"keys, true", "keys, false", "users, true", "users, false"})
  @ReleaseCases({1, 4})
  void aDirectoryThatIsUsedTellsWhatItLacksOfTheBackups(String what, boolean isRecorded)
      throws IOException {
    beginAlone();
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    Path out = site.folder.resolve("out");
    m1.fireweed(
            "restore %s@rev:9 --members m1=%s --output-dir %s"
                .formatted(isRecorded ? "" : "file:" + copy, m1.peerUrl, out))
        .ends(0);
    if (what.equals("keys")) {
      m1.put("paid");
    } else {
      m1.addUser("hired");
    }
    site.backup();
    m1.putBack(out.resolve("m1"));
    m1.start();
    m1.put("since");
    m1.kill();
    site.awaitStaleBackup();

    m1.node("recover").ends(4, "--directory use, which loses");
    m1.node("recover --directory use").ends(3, "missing", "that the backups have");
  }
}
