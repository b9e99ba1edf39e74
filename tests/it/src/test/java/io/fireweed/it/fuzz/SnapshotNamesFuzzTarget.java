package io.fireweed.it.fuzz;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.snap.SnapName;
import io.fireweed.format.wal.SegmentName;
import io.fireweed.restore.folder.Series;
import io.fireweed.restore.folder.SnapshotFolder;
import io.fireweed.store.ObjectStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The listing of a folder with another tool's snapshots, and the names of etcd's own files. Each
/// line of an input is a name.
public final class SnapshotNamesFuzzTarget implements FuzzTarget {
  private static final Instant NOW = Instant.parse("2027-01-02T00:00:00Z");

  @Override
  public List<byte[]> seeds() {
    return Seeds.ofTexts(
        "etcd-snapshot-m1-1798000000.zip\netcd-snapshot-m1-1798003600.zip\n.metadata/etcd",
        "a/snapshot_2026-12-24_030000.db\na/snapshot_2026-12-25_030000.db\nb/latest.db.gz.age",
        "2026/12/24/etcd-03h00m00.db\netcd-2026-12-24T03:00:00.5+01:00.snap\netcd.db.sha256",
        "v2/Full-00000000-00000010-1798000000.gz\nv2/Incr-00000011-00000020-1798000060.gz",
        "24.12.2026-0300.bak\n2026122403.db.part\nbackup-20261224-0300-utc.tar.gz",
        "member/snap/db\n0000000000000002-0000000000000015.snap",
        "0000000000000001-0000000000000044.wal");
  }

  @Override
  public List<Reader> readers() {
    return List.of(input -> read(new String(input, StandardCharsets.UTF_8).lines().toList()));
  }

  /// The longest path of Linux.
  @Override
  public int maxInputBytes() {
    return 4096;
  }

  private static void read(List<String> names) {
    names.forEach(SnapName::find);
    names.forEach(SegmentName::find);
    SnapshotFolder folder =
        SnapshotFolder.of(
            "folder", names.stream().distinct().map(SnapshotNamesFuzzTarget::listed).toList(), NOW);
    folder.files().forEach(folder::findLaterWrites);
    for (Series series : folder.series()) {
      series.findFlaw();
      series.findTooOld(Duration.ofDays(1), NOW);
      series.suggestMaxAge();
    }
    if (!folder.series().isEmpty()) {
      folder.newest();
      folder.current(Duration.ofDays(1));
      folder.newestBy(NOW.minus(Duration.ofDays(8)));
    }
  }

  /// The length of the name decides whether the file has the size of a snapshot, and a time.
  private static ObjectStore.Dated listed(String name) {
    return new ObjectStore.Dated(
        new ObjectStore.Entry(name, name.length() % 4 == 0 ? 20_000 : 32_800),
        Optional.of(NOW.minus(Duration.ofHours(name.length()))).filter(_ -> name.length() % 3 > 0));
  }
}
