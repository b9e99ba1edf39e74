package io.fireweed.restore.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Finding;
import io.fireweed.store.ObjectStore;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the names, lengths and times of a listing say.
@Tag("restore")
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

  private static Series series(ObjectStore.Dated... files) {
    return SnapshotFolder.of("here", List.of(files), BERLIN, NOW).series().getFirst();
  }

  private static ListedFile listed(String name) {
    return series(file(name, WHOLE_BYTES, NOW)).newest();
  }

  private static List<String> seriesNames(String... names) {
    return folder(names).series().stream().map(Series::name).toList();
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
          db-2026-01-01_03-30, 2026-01-01T03:30:00Z
          etcd-2026-01-01_11:00:00_EST.db, 2026-01-01T16:00:00Z
          etcd-2026-01-01_11:00:00_-03.db, 2026-01-01T14:00:00Z
          etcd-2026-01-01_11:00:00_+0530.db, 2026-01-01T05:30:00Z
          20260101T110000-0500.db, 2026-01-01T16:00:00Z
          etcd-2026-01-01_06-30-PM.db, 2026-01-01T17:30:00Z
          etcd-2026-01-01_12-30am.db, 2025-12-31T23:30:00Z
          etcd-2026-01-02-10.10.10.221.db, 2026-01-02T22:59:59Z
          24-01-2026_03.04.db, 2026-01-24T02:04:00Z
          k8s1-01.24.2026.db, 2026-01-24T22:59:59Z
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
    ListedFile listed = listed(name);
    assertThat(listed.time()).isEqualTo(time);
    assertThat(listed.timing().source()).isEqualTo(ListedFile.TimeSource.NAME);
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
    ListedFile listed = listed(name);
    assertThat(listed.time()).isEqualTo(NOW);
    assertThat(listed.timing().source()).isEqualTo(ListedFile.TimeSource.STORE);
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
            "pki-2026-01-01.zip",
            "token-2026-01-01",
            "SHA256SUMS-2026-01-01",
            "kubeadm-config.yaml.bak",
            "dpkg.status.2.gz",
            "Full-0-9-1767225600.gz/0000000001",
            "m1/member/snap/db");
    assertThat(names(folder.files())).containsExactly("etcd-snapshot-node1.example.com-1767225600");
    assertThat(folder.rest().ignoredCount()).isEqualTo(18);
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

  @ParameterizedTest
  @CsvSource({
    "101, 102",
    "1, 2",
    "10.0.0.1, 10.0.1.1",
    "生产, 测试",
    "2026-01-01-main, 2026-01-01-events",
    "2026-01-01-k8s1, 2026-01-01-k8s2"
  })
  void foldersThatOnlyLookLikeATimeAreSeveralSeries(String one, String other) {
    assertThat(seriesNames(one + "/1767225600.db", other + "/1767225601.db")).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          etcd-snapshot-a-1767225600, etcd-snapshot-b-1767225601.zip, etcd-snapshot-*
          2026/01/01/a.db, Mon/a.db.gz, a.db
          2026-01/02/03-00/a.db, 2026-04-01_03:00_CEST/a.db, a.db
          2026-01-01/etcd-0300.db, 2026-01-01/etcd-0400.db, etcd-*.db
          backup-29453940-2026-01-01/a.db, backup-29455380-2026-01-02/a.db, backup-*/a.db
          daily.0/a.db, weekly.1/a.db, a.db
          02-01-2026/a.db, latest/a.db, a.db
          snapshot-1.db, snapshot-2.db, snapshot-*.db
          """)
  void nodesRotationsAndCountersAreOneSeries(String one, String other, String series) {
    assertThat(seriesNames(one, other)).containsExactly(series);
  }

  @Test
  void aStoppedJobIsOverdueUnlessAnotherHasTakenOverOrItRanByHand() {
    Function<String, List<String>> current =
        times ->
            folder(
                    Stream.of(times.split(" "))
                        .map(one -> one.charAt(0) + "-2026-01-0" + one.charAt(1) + "T03:00Z.db")
                        .toArray(String[]::new))
                .current(Duration.ofHours(30))
                .stream()
                .map(Series::name)
                .toList();
    assertThat(current.apply("a1 a2 a3 b2 b3 b4")).containsExactly("a-*.db", "b-*.db");
    assertThat(current.apply("a1 a2 a3 b4 b5")).containsExactly("b-*.db");
    assertThat(current.apply("a1 a2 a5 b3 b4 b6")).containsExactly("b-*.db");
  }

  @Test
  void tenThousandFilesOfFiftyClustersAreGrouped() {
    String[] names =
        IntStream.range(0, 10_000)
            .mapToObj(n -> "c" + n % 50 + "/etcd-" + NOW.minusSeconds(3600L * (n / 50)) + ".db")
            .toArray(String[]::new);
    SnapshotFolder folder = folder(names);
    assertThat(folder.current(Duration.ofDays(1))).hasSize(50);
    assertThat(folder.newest().files()).hasSize(10_000);
  }

  @Test
  void theSuggestedLimitIsAQuarterAboveTheLongestRecentGap() {
    Function<List<Long>, Optional<Long>> hours =
        minutes ->
            folder(
                    minutes.stream()
                        .map(at -> (1767225600 + 60 * at) + ".db")
                        .toArray(String[]::new))
                .newestSeries()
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
        name -> series(file(name, 1, NOW)).findTooOld(limit, NOW);
    assertThat(tooOld.apply("db-2026-06-01_04-00")).isEmpty();
    assertThat(tooOld.apply("db-2026-05-01_04-00")).isPresent();
    assertThat(tooOld.apply("db-2026-06-01T11:00:00Z")).isEmpty();
    assertThat(tooOld.apply("db-2026-06-01T10:50:00Z")).isPresent();
  }
}
