package io.fireweed.restore.folder;

import static io.fireweed.restore.folder.FolderScene.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Folders as people and tools leave them, and the snapshot that each one gives.
@Tag("restore")
class FileChooserTest {
  private FolderScene scene;

  @BeforeEach
  void makeFolder(@TempDir Path root) throws IOException {
    scene = new FolderScene(root, Nights.written(root));
  }

  private static Instant night(int day) {
    return Instant.parse("2027-01-0" + day + "T03:00:00Z");
  }

  /// @param form has `#` for the day, which is also the number of the snapshot
  private void write(String form, String cluster, int... days) throws IOException {
    for (int day : days) {
      scene.put(form.replace("#", "" + day), cluster + "-" + day, night(day));
    }
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          2027-01-0#-k8s1/snapshot.db, 2027-01-0#-k8s2/snapshot.db, *-k8s1, *-k8s2
          2027-01-0#-eu-prod/snapshot.db, 2027-01-0#-us-prod/snapshot.db, *-eu-*, *-us-*
          aaa-default-2027-01-0#.db, bbb-default-2027-01-0#.db, aaa-*, bbb-*
          prod-2027-01-0#.db, prod-eu-2027-01-0#.db, prod-[0-9]*.*, prod-eu-*
          etcd-snapshot-node1-179890000#, etcd-snapshot-other1-179890000#, etcd-snapshot-node1-*, etcd-snapshot-other1-*
          c-dtvlr-2027-01-0#.db, c-fdsgq-2027-01-0#.db, c-dtvlr-*, c-fdsgq-*
          etcd-dtvlr-2027-01-0#.db, etcd-fdsgq-2027-01-0#.db, etcd-dtvlr-*, etcd-fdsgq-*
          101/2027-01-0#.db, 102/2027-01-0#.db, 101, 102
          daily/prod-2027-01-0#.db, daily/prod-eu-2027-01-0#.db, */prod-[0-9]*.*, */prod-eu-*
          etcd-2027-01-0#.db, manual/etcd-2027-01-0#.db, etcd-*, manual
          """)
  void twoClustersAreRefusedWithPatternsThatChoose(String one, String other, String a, String b)
      throws IOException {
    write(one, "a", 1, 2, 3);
    write(other, "b", 1, 2, 3);
    assertThat(scene.refusedPatterns()).containsExactlyInAnyOrder(a, b);
    assertThat(scene.latestOf(a).content()).isEqualTo("a-3");
    assertThat(scene.latestOf(b).content()).isEqualTo("b-3");
  }

  @Test
  void aClusterThatHasStoppedIsNotReplacedByOneThatBeganLater() throws IOException {
    write("prod/etcd-2027-01-0#.db", "a", 1, 2);
    write("staging/etcd-2027-01-0#.db", "b", 5, 6);
    assertThat(scene.refusedPatterns()).containsExactly("prod", "staging");
    assertThatThrownBy(() -> scene.by(night(3))).hasMessageContaining("different clusters");
  }

  @ParameterizedTest
  @ValueSource(strings = {"c-%s-rl-%s_2027-01-0#T03:00:00Z.zip", "%s-2945#940-%s.db"})
  void theRandomEndingOfEachRunHidesNoSecondCluster(String form) throws IOException {
    List<String> endings = List.of("mx2f6", "gh8rg", "x9wgf", "cwn4m", "d24f5", "2456b");
    for (int day = 1; day <= 6; day++) {
      boolean isEarly = day <= 2;
      write(
          form.formatted(isEarly ? "dtvlr" : "fdsgq", endings.get(day - 1)),
          isEarly ? "a" : "b",
          day);
    }
    List<String> patterns = scene.refusedPatterns();
    assertThat(patterns).hasSize(2);
    assertThat(scene.latestOf(patterns.getFirst()).content()).isEqualTo("a-2");
    assertThat(scene.latestOf(patterns.getLast()).content()).isEqualTo("b-6");
    assertThat(scene.openedCount()).isEqualTo(2);
    assertThat(scene.notes).isEmpty();
  }

  @Test
  void twoClustersWithTheSameNamesAreNoticedInOneRound() throws IOException {
    write("etcd-2027-01-0#_03-00.db", "a", 1, 2, 3);
    write("etcd-2027-01-0#_03-01.db", "b", 1, 2, 3);
    assertThat(scene.refusedPatterns()).isEmpty();
  }

  @Test
  void manyNodesOfOneClusterDoNotHideASecondThatDiffersInANumber() throws IOException {
    for (int node = 1; node <= 6; node++) {
      write("k8s1-host" + node + "-2027-01-0#.db", "a", 5, 6);
    }
    write("k8s2-host1-2027-01-0#.db", "b", 1, 2);
    assertThat(scene.refusedPatterns()).contains("k8s2-*");
  }

  @Test
  void twoClustersWithTheSameMemberIdAreRefusedToo() throws IOException {
    write("one/etcd-2027-01-0#.db", "a", 1);
    scene.put("two/etcd-2027-01-02.db", "a-twin", night(2));
    assertThat(scene.refusedPatterns()).containsExactly("one", "two");
  }

  @Test
  void aJobWhoseFilesCannotBeComparedIsRefused() throws IOException {
    write("staging/etcd-2027-01-0#.db", "b", 3, 4);
    scene.put("prod/etcd-2027-01-01.db", new byte[0], night(1));
    assertThat(scene.refusedPatterns()).containsExactly("prod", "staging");
    scene.put("prod/etcd-2027-01-02.db", new byte[99], night(2));
    assertThat(scene.refusedPatterns()).containsExactly("prod", "staging");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup-default-2945#940-2027-01-0#_030000/snapshot_2027-01-0#_030000.db",
        "0#-01-2027/snapshot.db",
        "2027/01/0#/etcd.backup.gz",
        "etcd-2027-01-0#.tar.gz",
        "k0s_backup_2027-01-0#T03_00_00_000Z.tar.gz",
        "etcd-snapshot-cp1.example.sh-17989#0000",
        "etcd-snapshot-cp1.example.sh-17989#0000.zip"
      })
  void aRegularSeriesGivesItsNewestFileAndOnlyItsNeighbourIsOpened(String form) throws IOException {
    write(form, "a", 4, 5, 6);
    assertThat(scene.latest().content()).isEqualTo("a-6");
    assertThat(scene.openedCount()).isEqualTo(2);
    assertThat(scene.notes).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "daily.2, daily.1, daily.0",
    "monthly, weekly, daily",
    "old, moved, new",
    "2027-01-01, 2027-01-02, 2027-01-03"
  })
  void theFoldersOfOneClusterAreOneSeries(String first, String second, String third)
      throws IOException {
    write(first + "/snapshot.db", "a", 1);
    write(second + "/snapshot.db", "a", 2);
    write(third + "/snapshot.db", "a", 3);
    Files.createSymbolicLink(scene.place.resolve("latest"), Path.of(third));
    assertThat(scene.latest().content()).isEqualTo("a-3");
    assertThat(scene.by(night(2).plusSeconds(60)).content()).isEqualTo("a-2");
  }

  @Test
  void aResetStaysOneClusterUnderAnyNames() throws IOException {
    write("old/etcd-snapshot-node1-179890000#", "a", 5, 6);
    scene.put("new/on-demand-fresh-1799300000.zip", "a-reset", night(7));
    assertThat(scene.latest().content()).isEqualTo("a-reset");
  }

  @Test
  void manyNodesOfOneClusterCostOneFileEachAndTheNeighbour() throws IOException {
    for (int node = 1; node <= 6; node++) {
      write("prod-host" + node + "-2027-01-0#_03-0" + node + ".db", "a", 4, 5, 6);
    }
    assertThat(scene.latest().content()).isEqualTo("a-6");
    assertThat(scene.openedCount()).isEqualTo(7);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          %s.db, ash beech cedar elm fir, prod, 1
          %s/snapshot.db, ash beech cedar elm fir, prod, 1
          %s/etcd-2027-01-0#.tar.gz, ash beech cedar elm fir, prod, 2
          etcd-10.0.0.%s-2027-01-0#.db, 1 2 3 4 5, 6, 2
          etcd-snapshot-%s-179890000#, ash beech cedar elm fir, prod, 2
          """)
  void manyNewerNamesOfOneClusterHideNoOther(String form, String names, String other, int count)
      throws IOException {
    int minute = 0;
    for (String name : names.split(" ")) {
      minute += 10;
      for (int day = 6; day > 6 - count; day--) {
        scene.put(
            form.formatted(name).replace("#", "" + day),
            "a-" + day,
            night(day).plusSeconds(60L * minute));
      }
    }
    assertThat(scene.latest().content()).isEqualTo("a-6");
    write(form.formatted(other), "b", IntStream.rangeClosed(1, count).toArray());
    assertThatThrownBy(scene::latest).hasMessageContaining("has snapshots of different clusters");
  }

  @ParameterizedTest
  @CsvSource({"%s.db, 14", "%s.db, 45", "%s/etcd-2027-01-0#.tar.gz, 14", "prod%d.db, 14"})
  void everyNameIsCompared(String form, int count) throws IOException {
    List<String> names =
        IntStream.range(0, count)
            .mapToObj(at -> form.replace("%d", "" + at).formatted("qx" + "z".repeat(at)))
            .toList();
    for (int at = 0; at < count; at++) {
      scene.put(names.get(at).replace("#", "6"), "a-6", night(6).plusSeconds(600L * at));
    }
    assertThat(scene.latest().content()).isEqualTo("a-6");
    assertThat(scene.openedCount()).isEqualTo(count);
    assertThat(scene.notes).hasSize(count > FileChooser.COMPARISONS_MAX ? 1 : 0);
    scene.put(names.getFirst().replace("#", "6"), "b-6", night(6));
    assertThatThrownBy(scene::latest).hasMessageContaining("has snapshots of different clusters");
  }

  @Test
  void aNumberThatCountsManyRunsCostsFewFiles() throws IOException {
    for (int run = 0; run < 2 * FileChooser.COMPARISONS_MAX; run++) {
      scene.put("snap-" + run + ".db", "a-6", night(1).plusSeconds(3600L * run));
    }
    assertThat(scene.latest().content()).isEqualTo("a-6");
    assertThat(scene.openedCount()).isEqualTo(4);
    assertThat(scene.notes).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"prod-2027-01-0#.tar.gz", "prod.zip", "prod/2027-01-0#.gz"})
  void archivesBesidePlainFilesAreCompared(String archives) throws IOException {
    for (String host : List.of("ash", "beech", "cedar", "elm", "fir")) {
      write(host + "-2027-01-0#.db", "a", 5, 6);
    }
    write(archives, "a", 3, 4);
    assertThat(scene.latest().content()).isEqualTo("a-6");
    write(archives, "b", 3, 4);
    assertThatThrownBy(scene::latest).hasMessageContaining("has snapshots of different clusters");
  }

  /// Puts snapshots 12 hours apart, under the same names.
  private String inTurn(String contents) throws IOException {
    Instant time = night(1);
    String last = "";
    for (String content : contents.split(" ")) {
      time = time.plus(Duration.ofHours(12));
      scene.put("etcd-" + time + ".db", content, time);
      last = content;
    }
    return last;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a-1 b-1 a-2 b-2 a-3 b-3",
        "a-1 a-2 a-twin",
        "a-1 a-2 a-wiped",
        "c-1 d-1",
        "c-1 d-1 c-2 d-2",
        "d-1 c-1 d-2 c-2",
        "c-1 d-1 d-2 d-3 c-2",
        "d-compacted-1 c-compacted-1 d-compacted-2 c-compacted-2",
        "c-compacted-1 d-compacted-1 c-compacted-2 d-compacted-2",
        "a-2 a-3 a-restored-1 a-4 a-restored-2"
      })
  void twoClustersThatWriteTheSameNamesInTurnAreRefused(String contents) throws IOException {
    String _ = inTurn(contents);
    assertThat(scene.refusedPatterns()).isEmpty();
    assertThatThrownBy(() -> scene.by(night(9))).hasMessageContaining("different clusters");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void twoClustersWithOneMemberIdAndTheSameKeysAreRefused(int lastDay) throws IOException {
    write("prod-2027-01-0#.db", "c", IntStream.rangeClosed(1, lastDay).toArray());
    write("staging-2027-01-0#.db", "d", IntStream.rangeClosed(1, lastDay).toArray());
    assertThat(scene.refusedPatterns()).containsExactly("prod-*", "staging-*");
    assertThat(scene.latestOf("prod-*").content()).isEqualTo("c-" + lastDay);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a-1 a-2 a-3 a-4 a-restored-1",
        "a-1 a-2 a-3 a-restored-3",
        "a-2 a-3 a-restored-1 a-restored-2",
        "a-5 a-6 a-restored-1",
        "a-6 a-restored-1",
        "a-1 a-2 a-3 a-4 a-rolled-back",
        "a-4 a-5 a-2",
        "c-compacted-1 c-compacted-2 c-compacted-3",
        "c-1 c-compacted-2 c-3"
      })
  void oneClusterGivesItsNewestSnapshotAlsoAfterARestore(String contents) throws IOException {
    String newest = inTurn(contents);
    assertThat(scene.latest().content()).isEqualTo(newest);
    assertThat(scene.by(night(1).plus(Duration.ofHours(13))).content())
        .isEqualTo(contents.substring(0, contents.indexOf(' ')));
    assertThat(scene.notes).isEmpty();
  }

  @Test
  void aRestoredClusterIsOneUnderSeveralNames() throws IOException {
    write("old/etcd-2027-01-0#.db", "a", 3, 4);
    scene.put("before-restore.db", "a-5", night(5));
    scene.put("new/etcd-2027-01-06.db", "a-restored-1", night(6));
    scene.put("new/etcd-2027-01-07.db", "a-restored-2", night(7));
    assertThat(scene.latest().content()).isEqualTo("a-restored-2");
  }

  @ParameterizedTest
  @CsvSource({"one.db, other.db", "other.db, one.db"})
  void afterACopyTheRestoredClusterIsNewerThanAHigherRevision(String old, String restored)
      throws IOException {
    scene.copy(old, "a-6");
    scene.copy(restored, "a-restored-1");
    assertThat(scene.latest().content()).isEqualTo("a-restored-1");
    scene.copy(restored, "a-rolled-back");
    assertThat(scene.refusedPatterns()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          etcd-snapshot-2027-01-02_05:00:00_EST.db, etcd-snapshot-2027-01-02_11:00:00_EST.db, UTC
          20270102T050000-0500.db, 20270102T110000-0500.db, UTC
          etcd-2027-01-02_05-00.db, etcd-2027-01-02_11-00.db, UTC
          etcd-2027-01-02T05:00:00Z.db, etcd-2027-01-02T11:00:00Z.db, UTC
          db-2027-01-02_10-00, db-2027-01-02_16-00, Europe/Berlin
          """)
  void theZoneOfTheWriterGivesNoSnapshotFromAfterTheTime(String early, String late, String zone)
      throws IOException {
    scene.readIn(zone);
    scene.put(early, "a-1", Instant.parse("2027-01-02T10:00:04Z"));
    scene.put(late, "a-2", Instant.parse("2027-01-02T16:00:09Z"));
    assertThat(scene.by(Instant.parse("2027-01-02T15:30:00Z")).content()).isEqualTo("a-1");
    assertThat(scene.by(Instant.parse("2027-01-02T16:01:00Z")).content()).isEqualTo("a-2");
  }

  @Test
  void aCopyWithoutZonesGivesTheEarlierFileAndSaysWhy() throws IOException {
    scene.copy("etcd-2027-01-01_11-00.db", "a-1");
    scene.copy("etcd-2027-01-02_11-00.db", "a-2");
    assertThat(scene.by(Instant.parse("2027-01-02T13:00:00Z")).content()).isEqualTo("a-1");
    assertThat(scene.notes)
        .singleElement()
        .asString()
        .startsWith("etcd-2027-01-02_11-00.db may have been taken as late as 2027-01-02T23:00:00Z");
    assertThat(scene.by(Instant.parse("2027-01-02T23:00:00Z")).content()).isEqualTo("a-2");
    assertThatThrownBy(() -> scene.by(Instant.parse("2027-01-01T13:00:00Z")))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("etcd-2027-01-01_11-00.db may have been taken as late as");
  }

  @Test
  void theEveningComesAfterTheMorning() throws IOException {
    scene.copy("etcd-2027-01-02_11-30-AM.db", "a-1");
    scene.copy("etcd-2027-01-02_06-30-PM.db", "a-2");
    assertThat(scene.latest().content()).isEqualTo("a-2");
  }

  @Test
  void afterACopyTheRevisionsTellTheOrder() throws IOException {
    scene.copy("etcd-2027-01-05.db", "a-5");
    scene.copy("etcd-2027-01-06.db", "a-6");
    scene.copy("before-upgrade.db", "a-1");
    FolderScene.Answer answer = scene.latest();
    assertThat(answer.content()).isEqualTo("a-6");
    assertThat(answer.taken().reason()).endsWith("as its revision shows");
    scene.copy("after-upgrade.db", "a-reset");
    assertThat(scene.latest().content()).isEqualTo("a-reset");
  }

  @Test
  void copiesWithoutTimesAreAllComparedUpToALimit() throws IOException {
    scene.copy("daily.0/snapshot.db", "a-6");
    for (int age = 1; age <= FileChooser.COMPARISONS_MAX; age++) {
      scene.copy("daily." + age + "/snapshot.db", "a-" + Math.max(1, 6 - age));
    }
    assertThat(scene.latest().content()).isEqualTo("a-6");
    scene.copy("daily.99/snapshot.db", "a-1");
    assertThatThrownBy(scene::latest)
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("cannot tell which snapshot is the newest");
    assertThat(scene.openedCount()).isEqualTo(4);
  }

  @Test
  void manyJobsOfOneClusterGiveAnAnswerAndHideNoSecondCluster() throws IOException {
    for (String host : List.of("ash", "beech", "cedar", "elm", "fir", "oak")) {
      write(host + "/etcd-2027-01-0#.db", "a", 4, 5);
    }
    write("elm/etcd-2027-01-0#.db", "a", 6);
    assertThat(scene.latest().content()).isEqualTo("a-6");
    write("yew/etcd-2027-01-0#.db", "b", 1, 2);
    assertThat(scene.refusedPatterns()).contains("elm", "yew");
  }

  @Test
  void sideFilesAreNoDamageAndNewerOnesAreNamed() throws IOException {
    write("before-upgrade.db", "a", 1);
    write("etcd-2027-01-0#.tar.gz", "a", 2, 3);
    byte[] certificates = FolderScene.gzip(FolderScene.tar(Map.of("ca.key", new byte[99])));
    for (String name : List.of("home-2027-01-03.tar.gz", "home-2027-01-04.tar.gz")) {
      scene.put(name, certificates, night(4));
    }
    for (String name :
        List.of(
            "pki-2027-01-04.zip",
            "token-2027-01-04",
            "SHA256SUMS-2027-01-04",
            "kubeadm-config.yaml.bak",
            "dpkg.status.2.gz")) {
      scene.put(name, FolderScene.zip("ca.key", new byte[99]), night(4));
    }
    FolderScene.Answer answer = scene.latest();
    assertThat(answer.content()).isEqualTo("a-3");
    assertThat(answer.taken().damage()).isEmpty();
    assertThat(String.join("\n", scene.notes))
        .contains(
            "home-2027-01-04.tar.gz: this tar archive holds no snapshot", "pki-2027-01-04.zip");
    FolderAudit audit = scene.read(Optional.empty(), reader -> FolderAudit.of(reader, 1));
    assertThat(audit.findings()).isEmpty();
    assertThat(audit.results()).hasSize(3);
    assertThat(audit.skipped()).singleElement().asString().startsWith("home-");
  }

  @Test
  void anEmptyOrCutArchiveAndOneWithoutItsSnapshotAreDamage() throws IOException {
    write("etcd-2027-01-0#.tar.gz", "a", 1, 2);
    byte[] whole = FolderScene.packed(".tar.gz", scene.snapshot("a-3"));
    for (byte[] broken :
        List.of(
            new byte[0],
            Arrays.copyOf(whole, whole.length / 2),
            FolderScene.gzip(FolderScene.tar(Map.of("pki/ca.key", new byte[99]))))) {
      scene.put("etcd-2027-01-03.tar.gz", broken, night(3));
      FolderScene.Answer answer = scene.latest();
      assertThat(answer.content()).isEqualTo("a-2");
      assertThat(answer.taken().damage()).singleElement().asString().startsWith("etcd-2027-01-03");
    }
  }

  @Test
  void aDanglingLinkAndARepositoryBelowAreNamedAndHideNothing() throws IOException {
    write("etcd-2027-01-0#.db", "a", 1);
    Files.createSymbolicLink(scene.place.resolve("latest.db"), Path.of("gone.db"));
    scene.put("fireweed/repository", new byte[9], NOW.minus(Duration.ofDays(1)));
    scene.put("fireweed/etcd/m1/history/head", new byte[9], NOW.minus(Duration.ofDays(1)));
    assertThat(scene.latest().content()).isEqualTo("a-1");
    assertThat(String.join("\n", scene.notes)).contains(": fireweed/", ": latest.db");
  }
}
