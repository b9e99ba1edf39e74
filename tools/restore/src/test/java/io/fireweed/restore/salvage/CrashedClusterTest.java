package io.fireweed.restore.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real clusters whose directories tell less, or something else, than it seems.
@Tag("restore")
class CrashedClusterTest {
  private final Disk disk = new LocalDisk();
  private final Salvage salvage =
      new Salvage(disk, password -> Bytes.ofUtf8("$2a$"), Progress.NONE);

  @TempDir Path scratch;

  private SalvageReport run(
      Path cluster, Optional<Path> from, UncommittedTail tail, String... directories)
      throws IOException {
    List<MemberDir> places =
        Stream.of(directories).map(name -> MemberDir.of(cluster.resolve(name))).toList();
    Inquest inquest = salvage.inquest(places, from);
    SalvagePlan plan = SalvagePlan.decide(inquest.evidence(), tail);
    return salvage.carryOut(inquest, plan, scratch.resolve("salvaged.db"));
  }

  private Map<String, String> pairs(SalvageReport report) throws IOException {
    Map<String, String> pairs = new TreeMap<>();
    try (DbFile db = DbFile.open(disk, report.output());
        ReadTx tx = db.read()) {
      Cursor rows = tx.requireBucket(EtcdBucket.KEY.bytes()).cursor();
      while (rows.next()) {
        KeyValue row = KeyValue.decode(rows.value(), new Origin("row", 0));
        pairs.put(row.key().toUtf8(), row.value().toUtf8());
      }
    }
    return pairs;
  }

  @Test
  void aTransactionWhoseReadFailsIsAppliedAsGosMembersDoInTheirReplay() throws IOException {
    Path cluster = CrashedCluster.unpack("txn-with-a-failing-range", scratch);
    SalvageReport report = run(cluster, Optional.empty(), UncommittedTail.ASK, "m1", "m2", "m3");
    assertThat(pairs(report)).containsEntry("k", "2").containsKey("acknowledged");
    assertThat(report.isProven()).isTrue();
    assertThat(report.withoutReads()).isEqualTo(1);
  }

  @Test
  void aMemberThatWasForcedToGoItsOwnWayIsAnotherHistory() {
    Path cluster = CrashedCluster.unpack("force-new-cluster-mixed", scratch);
    assertThatThrownBy(() -> run(cluster, Optional.empty(), UncommittedTail.KEEP, "m1", "m2", "m3"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("not of one history");
  }

  @Test
  void eachOfTwoHistoriesIsSalvagedByItself() throws IOException {
    Path cluster = CrashedCluster.unpack("force-new-cluster-mixed", scratch);
    SalvageReport others = run(cluster, Optional.empty(), UncommittedTail.ASK, "m2", "m3");
    assertThat(pairs(others)).containsKeys("a1", "b4").doesNotContainKey("c1");
    assertThat(others.isProven()).isTrue();
    Files.delete(others.output());
    SalvageReport forced = run(cluster, Optional.empty(), UncommittedTail.ASK, "m1");
    assertThat(pairs(forced)).containsKeys("a1", "c8").doesNotContainKey("b1");
    assertThat(forced.plan().losses()).containsExactly(new Loss.Forced(11));
  }

  @Test
  void aDbOfAnotherClusterIsLeftAside() throws IOException {
    Path cluster = CrashedCluster.unpack("foreign-db-beside-own-log", scratch);
    SalvageReport report = run(cluster, Optional.empty(), UncommittedTail.ASK, "m1", "m2", "m3");
    assertThat(pairs(report)).containsOnlyKeys("mine1", "mine2", "mine3", "mine4", "mine5");
    assertThat(report.isProven()).isTrue();
    assertThat(report.survivors().get(1).dbs().getFirst()).isInstanceOf(DbEvidence.Foreign.class);
  }

  @Test
  void aSnapshotOfAnEarlierLifeIsNotJoinedToTheLogs() throws IOException {
    Path cluster = CrashedCluster.unpack("from-older-life", scratch);
    Optional<Path> old = Optional.of(cluster.resolve("old.db"));
    assertThatThrownBy(() -> run(cluster, old, UncommittedTail.KEEP, "m1", "m2", "m3"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("old.db");
    SalvageReport report = run(cluster, Optional.empty(), UncommittedTail.ASK, "m1", "m2", "m3");
    assertThat(pairs(report)).hasSize(40).containsKey("new40").doesNotContainKey("before1");
  }

  @Test
  void aDirectoryFromBeforeARestoreIsAnotherHistory() throws IOException {
    Path cluster = CrashedCluster.unpack("restored-same-address-plus-leftover", scratch);
    for (String[] order :
        List.of(
            new String[] {"m1", "m2", "m3", "m1.old"}, new String[] {"m1.old", "m3", "m2", "m1"})) {
      assertThatThrownBy(() -> run(cluster, Optional.empty(), UncommittedTail.KEEP, order))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("not of one history");
    }
    SalvageReport report = run(cluster, Optional.empty(), UncommittedTail.ASK, "m1", "m2", "m3");
    assertThat(pairs(report)).hasSize(35).containsKey("after5");
    assertThat(report.isProven()).isTrue();
  }

  @Test
  void anOlderCopyDoesNotVouchForItsMember() throws IOException {
    Path cluster = CrashedCluster.unpack("stale-copy-counts-as-witness", scratch);
    SalvageReport report =
        run(cluster, Optional.empty(), UncommittedTail.ASK, "m1", "m1.bak", "m3");
    assertThat(report.isProven()).isFalse();
    Files.delete(report.output());
    assertThat(run(cluster, Optional.empty(), UncommittedTail.ASK, "m1", "m3").isProven())
        .as("without the copy")
        .isFalse();
  }

  @Test
  void logsThatLookWholeAndEndBeforeACommittedEntryProveNothing() throws IOException {
    Path cluster = CrashedCluster.unpack("last-block-lost-on-two-disks", scratch);
    SalvageReport report = run(cluster, Optional.empty(), UncommittedTail.ASK, "m1", "m2", "m3");
    assertThat(report.plan().losses())
        .containsExactly(
            new Loss.EndsEarly(68, List.of(cluster.resolve("m1"), cluster.resolve("m2"))));
  }

  @Test
  void theSnapshotOfARestoreGoesBeforeTheFirstEntryBehindIt() throws IOException {
    Path cluster = CrashedCluster.unpack("restored-cluster-dbs-lost", scratch);
    Path snapshot = cluster.resolve("s.db");
    SalvageReport report =
        run(cluster, Optional.of(snapshot), UncommittedTail.ASK, "m1", "m2", "m3");
    assertThat(pairs(report)).hasSize(40).containsKeys("before1", "before10", "after1", "after30");
    assertThat(report.plan().losses())
        .containsExactly(new Loss.DoubtfulBase(snapshot, BaseCandidate.Lineage.RESTORED));
  }

  @Test
  void aTailThatAReceivedSnapshotReplacedIsNoOtherHistory() throws IOException {
    Path cluster = CrashedCluster.unpack("deposed-leader", scratch);

    SalvageReport report = run(cluster, Optional.empty(), UncommittedTail.ASK, "m0", "m1", "m2");

    assertThat(pairs(report)).hasSize(2);
    assertThat(report.isProven()).isTrue();
  }

  @Test
  void aDamagedDbWithRevisionsThatNoLogMakesIsALoss() throws IOException {
    Path cluster = CrashedCluster.unpack("v2-early", scratch);

    SalvageReport report = run(cluster, Optional.empty(), UncommittedTail.ASK, "copied");

    assertThat(report.plan().losses()).singleElement().isInstanceOf(Loss.Unlogged.class);
    assertThat(report.isProven()).isFalse();
  }
}
