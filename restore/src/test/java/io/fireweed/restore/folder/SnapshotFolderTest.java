package io.fireweed.restore.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.ObjectStore;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the names, lengths and times of a listing say.
class SnapshotFolderTest {
  private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");
  private static final long WHOLE_BYTES = 32_800;
  private static final ZoneRules BERLIN = ZoneId.of("Europe/Berlin").getRules();

  private static ObjectStore.Dated file(String name, long sizeBytes, Instant modified) {
    return new ObjectStore.Dated(new ObjectStore.Entry(name, sizeBytes), Optional.of(modified));
  }

  private static SnapshotFolder folder(String... names) {
    return SnapshotFolder.of(
        "here", Stream.of(names).map(name -> file(name, 100, NOW)).toList(), NOW);
  }

  private static List<String> names(List<ListedFile> files) {
    return files.stream().map(ListedFile::name).toList();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          etcd-snapshot-node1-1767225600, 2026-01-01T00:00:00Z
          etcd-snapshot-ip-10-0-1-20200101-1767225600.zip, 2026-01-01T00:00:00Z
          backup-1767225600123.db, 2026-01-01T00:00:00Z
          Full-00000000-1500000000-1767225600.gz, 2026-01-01T00:00:00Z
          Full-00000000-20250101-1767225600, 2026-01-01T00:00:00Z
          prod-2026-01-01T03:04:05Z.snap.zst.age, 2026-01-01T03:04:05Z
          prod-2026-01-01T03:04:05.123456789+05:30.snap.age, 2025-12-31T21:34:05Z
          prod-2026-01-01T03:04:05-0500.db, 2026-01-01T08:04:05Z
          prod-2026-01-01t03-04-05z.db, 2026-01-01T03:04:05Z
          2026-01-01T03:04:05Z-000012/etcd.backup.gz, 2026-01-01T03:04:05Z
          snapshot_2026-01-01_030405.db, 2026-01-01T02:04:05Z
          etcd-2026-01-01_03:04:05/snapshot.db, 2026-01-01T02:04:05Z
          db-2026-01-01_03-30, 2026-01-01T02:30:00Z
          etcd 2026.05.01 03.30.db, 2026-05-01T01:30:00Z
          20260101030405.db, 2026-01-01T02:04:05Z
          20260101-0304.db, 2026-01-01T02:04:00Z
          2026010103.db, 2026-01-01T02:00:00Z
          2026/01/01/03-04.db, 2026-01-01T02:04:00Z
          10.0.1.15-2026-01-01_03h04.db, 2026-01-01T02:04:00Z
          etcd-2026-01-01_03-04_UTC.db, 2026-01-01T03:04:00Z
          etcd-2026-01-01.db, 2026-01-01T22:59:59Z
          etcd-2026-06-01.db, 2026-06-01T12:00:00Z
          """)
  void theTimeComesFromTheName(String name, Instant time) {
    ListedFile listed = ListedFile.of(file(name, 1, NOW), name, BERLIN, NOW);
    assertThat(listed.time()).isEqualTo(time);
    assertThat(listed.timeSource()).isEqualTo(ListedFile.TimeSource.NAME);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "snapshot.db",
        "etcd-01-02-2025-10-30.db",
        "01.02.2025.db",
        "etcd-20012026.db",
        "etcd-2026-02-30.db",
        "etcd-2062-01-01.db",
        "etcd-2601010300.db",
        "etcd-Thu Jan  1 03:00:00 UTC 2026.db"
      })
  void anAmbiguousOrImpossibleTimeLeavesThatOfTheStore(String name) {
    ListedFile listed = ListedFile.of(file(name, 1, NOW), name, BERLIN, NOW);
    assertThat(listed.time()).isEqualTo(NOW);
    assertThat(listed.timeSource()).isEqualTo(ListedFile.TimeSource.STORE);
  }

  @Test
  void sideFilesAndUnfinishedFilesAreIgnored() {
    SnapshotFolder folder =
        folder(
            "etcd-snapshot-node1.example.com-1767225600",
            "etcd-snapshot-node1-1767225601.part",
            "SNAPSHOT.DB.TMP",
            "snapshot.db.part.gz",
            ".snapshot.db.Xk3f9a",
            "snapshot.db.sha256",
            "static_kuberesources_2026-01-01_030405.tar.gz",
            "2026-01-01T03:04:05Z-000012/_etcd_backup.meta",
            "control/etcd-cluster-spec",
            "backup.log-20260101.gz",
            "report-2026-01-01.pdf",
            "README",
            "Full-0-9-1767225600.gz/0000000001",
            "m1/member/snap/db");
    assertThat(names(folder.files())).containsExactly("etcd-snapshot-node1.example.com-1767225600");
    assertThat(folder.ignoredCount()).isEqualTo(13);
  }

  @Test
  void anyNameCountsIfSuchAFileHasTheLengthOfASnapshot() {
    for (long size : List.of(0L, 20_001L)) {
      SnapshotFolder folder =
          SnapshotFolder.of(
              "here",
              List.of(
                  file("dump1.img", WHOLE_BYTES, NOW.minusSeconds(9)),
                  file("dump2.img", size, NOW)),
              NOW);
      assertThat(names(folder.newest().files())).containsExactly("dump2.img", "dump1.img");
      assertThat(folder.series().getFirst().findFlaw()).isPresent();
      assertThat(folder.series().getFirst().findFlaw(WHOLE_BYTES)).isEmpty();
    }
  }

  @Test
  void seriesSideBySideAreNotGuessed() {
    for (SnapshotFolder folder :
        List.of(
            folder("events/1767225601.db", "main/1767225600.db"),
            folder("events/1767225601.db", "events/1767225603.db", "main/1767225602.db"),
            folder("1767225500.db", "events/1767225601.db", "main/1767225600.db"))) {
      assertThatThrownBy(folder::newest)
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("events, main");
    }
    assertThatThrownBy(folder("main-2026-01-01/a.db", "events-2026-01-01/a.db")::newest)
        .hasMessageContaining("events-*, main-*");
  }

  @ParameterizedTest
  @CsvSource({
    "101, 102",
    "1, 2",
    "10.0.0.1, 10.0.1.1",
    "生产, 测试",
    "2026-01-01-main, 2026-01-01-events"
  })
  void foldersThatOnlyLookLikeATimeAreSeveralSeries(String one, String other) {
    assertThatThrownBy(folder(one + "/1767225600.db", other + "/1767225601.db")::newest)
        .isInstanceOf(RefusedException.class);
  }

  @Test
  void nodesDatedFoldersAndAMoveAreOneSeries() {
    assertThat(folder("s-node1-1767225600", "s-node2-1767225601").series()).hasSize(1);
    assertThat(folder("2026/01/01/a.db", "2026/01/02/a.db", "Mon/a.db").series()).hasSize(1);
    assertThat(folder("etcd-2026-01-01_03:00:00/a.db", "etcd-2026-01-02_03:00:00/a.db").series())
        .hasSize(1);
    assertThat(
            folder("2026-01/02/03-00/a.db", "2026-03-01_CET/a.db", "2026-04-01_CEST/a.db").series())
        .hasSize(1);
    SnapshotFolder moved =
        folder("old/1767225600.db", "old/1767225601.db", "new/1767225602.db", "new/1767225603.db");
    assertThat(names(moved.newest().files()))
        .containsExactly("new/1767225603.db", "new/1767225602.db");
    assertThat(moved.newest().notes()).singleElement().asString().endsWith(": old");
    assertThat(names(moved.newestBy(Instant.ofEpochSecond(1767225600)).files()))
        .containsExactly("old/1767225600.db");
    assertThatThrownBy(() -> moved.newestBy(Instant.ofEpochSecond(1767225599)))
        .isInstanceOf(NotFoundException.class);
  }

  @Test
  void theFilesOfTheLocationItselfComeBeforeASubfolder() {
    SnapshotFolder.Choice choice =
        folder("1767225600.db", "1767225601.db", "manual/1767225602.db").newest();
    assertThat(names(choice.files())).containsExactly("1767225601.db", "1767225600.db");
    assertThat(choice.notes()).singleElement().asString().endsWith(": manual");
  }

  @Test
  void theSuggestedLimitIsAQuarterAboveTheLongestRecentGap() {
    Function<List<Long>, Optional<Long>> hours =
        minutes ->
            folder(
                    minutes.stream()
                        .map(at -> (1767225600 + 60 * at) + ".db")
                        .toArray(String[]::new))
                .newest()
                .series()
                .suggestMaxAge()
                .map(Duration::toHours);
    assertThat(hours.apply(List.of(0L, 1L, 2L))).isEmpty();
    assertThat(hours.apply(List.of(0L, 30L, 60L))).contains(2L);
    assertThat(hours.apply(List.of(0L, 1L, 720L, 721L))).contains(15L);
    assertThat(hours.apply(List.of(0L, 1440L, 2880L))).contains(30L);
    assertThat(hours.apply(List.of(0L, 3 * 1440L, 4 * 1440L))).contains(90L);
  }

  @Test
  void theZoneOfAWriterMakesNoSnapshotTooOldAndACopyMakesNoneFresh() {
    Duration limit = Duration.ofHours(1);
    Function<String, Optional<Finding>> tooOld =
        name -> {
          ListedFile listed = ListedFile.of(file(name, 1, NOW), name, BERLIN, NOW);
          return new Series("", List.of(listed)).findTooOld(limit, NOW);
        };
    assertThat(tooOld.apply("db-2026-06-01_04-00")).isEmpty();
    assertThat(tooOld.apply("db-2026-05-01_04-00")).isPresent();
    assertThat(tooOld.apply("db-2026-06-01T11:00:00Z")).isEmpty();
    assertThat(tooOld.apply("db-2026-06-01T10:59:59Z")).isPresent();
  }
}
