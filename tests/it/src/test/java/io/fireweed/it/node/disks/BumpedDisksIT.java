package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `etcdutl` has restored a snapshot with a bump and the old ids. Such a directory has the highest
/// revision, and none of the writes since its snapshot.
@Tag("recovery")
@Tag("release")
class BumpedDisksIT extends Scenarios {
  private static final long BILLION = 1_000_000_000;

  private Path snapshot;

  @BeforeEach
  void saveASnapshot() {
    site.all().forEach(box -> box.kind = Kind.GO_FROM_3_5);
    site.begin();
    snapshot = site.folder.resolve("snapshot.db");
    Site.run(
        m1.kind.programs().etcdctl(), "snapshot", "save", snapshot, "--endpoints", m1.clientUrl);
  }

  private void putAndStop(String key) {
    m2.put(key);
    site.acknowledged.put(key, "v");
    m2.noteCommitted();
    site.all().forEach(Box::header);
    site.all().forEach(Box::kill);
  }

  private void bump(Box box, long by) {
    box.wipe();
    Site.run(
        box.kind.programs().assumeEtcdutl(),
        "snapshot",
        "restore",
        snapshot,
        "--name=" + box.name,
        "--data-dir=" + box.data,
        "--initial-cluster=" + site.initialCluster(box),
        "--initial-advertise-peer-urls=" + box.peerUrl,
        "--bump-revision=" + by,
        "--mark-compacted");
  }

  /// Does as the refusal says.
  private void recoverIgnoring(Box ignored) {
    m1.fireweed("recover cancel").ends(0);
    site.finish(
        site.all().stream()
            .map(box -> box.node(box == ignored ? "recover --directory ignore" : "recover"))
            .toList(),
        0);
  }

  @ParameterizedTest
  @ValueSource(longs = {1000, BILLION, 3 * BILLION})
  void aBumpedDirectoryDoesNotWinOverTheTrueOnes(long by) throws IOException {
    putAndStop("paid");
    bump(m1, by);
    site.awaitStaleBackup();

    assertThat(site.onEach(site.all(), "recover", 4))
        .contains(Code.PLAN_OUTDATED.tag(), "--directory ignore on [m1]");
    recoverIgnoring(m1);
    site.requireRecovered();
    assertThat(m1.header().getRevision()).isGreaterThan(by + BILLION);
    site.requireBackupsGoOn();
    m1.fireweed(
            "restore @latest --dry-run --members m1=%s --output-dir %s"
                .formatted(m1.peerUrl, site.folder.resolve("out")))
        .ends(0);
  }

  @Test
  @Tag("soak")
  void aStaleDiskDoesNotWinOverARestoredCluster() throws IOException {
    putAndStop("undone");
    site.acknowledged.remove("undone");
    site.expectLost("undone");
    List<Box> restored = List.of(m1, m2);
    restored.forEach(box -> bump(box, BILLION));
    restored.forEach(Box::start);
    site.write("paid", restored);
    restored.forEach(Box::kill);
    site.awaitStaleBackup();

    assertThat(site.onEach(site.all(), "recover", 4)).contains("on [m3] instead");
    recoverIgnoring(m3);
    site.requireRecovered();
  }

  @Test
  void directoriesThatAreBumpedAlikeAreRecovered() throws IOException {
    site.all().forEach(box -> bump(box, BILLION));
    List<Box> started = List.of(m1, m2);
    started.forEach(Box::start);
    site.write("paid", started);
    started.forEach(Box::kill);
    site.awaitStaleBackup();

    site.recover();
    site.requireRecovered();
  }

  @ParameterizedTest
  @ValueSource(longs = {1000, BILLION})
  @Tag("soak")
  void aTrueDiskThatComesLateIsTold(long by) throws IOException {
    putAndStop("paid");
    bump(m1, by);
    m2.wipe();
    site.awaitStaleBackup();

    site.onEach(List.of(m1, m2), "recover --without m3 --lost m3", 0);
    m3.node("join").ends(3, "restored with a bump", "fireweed salvage");
  }

  @Test
  @Tag("soak")
  void aBumpDoesNotTakeBackTheUsersOfTheBackups() throws IOException {
    m1.addUser("hired");
    site.backup();
    site.lose(m2, m3);
    bump(m1, BILLION);
    site.awaitStaleBackup();

    assertThat(site.onEach(site.all(), "recover", 3)).contains("contradicts the backups");
  }
}
