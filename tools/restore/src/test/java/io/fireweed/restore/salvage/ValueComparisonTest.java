package io.fireweed.restore.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.SnapshotPoint;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.storage.apply.Applier;
import io.fireweed.storage.apply.ApplyRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One bit of a row is wrong in one of several dbs, and every page and row is sound. The members
/// were restored from one snapshot, up to entry 3 and revision 14, and went on from there; their
/// logs begin behind it.
@Tag("restore")
@Tag("gate")
class ValueComparisonTest {
  private static final SnapshotPoint RESTORED = SnapshotPoint.of(3, 1);
  private static final String[] WRITTEN = {"fourth", "fifth"};
  private static final long LAST_INDEX = 5;
  private static final long SEGMENT_BYTES = 1 << 16;

  /// `b = again`.
  private static final long ROW_WITH_A_VALUE = 8;

  private final Disk disk = new LocalDisk();

  @TempDir Path scratch;

  private Path member(String name) throws IOException {
    Path directory = Fixtures.copyTree("v34-restored/" + name, scratch.resolve(name));
    Path wal = MemberDir.of(directory).walDir();
    WalMetadata metadata = LenientWal.scan(disk, wal).metadata().orElseThrow();
    disk.deleteTree(wal);
    try (WalWriter log =
        WalWriter.create(disk, wal, metadata, Dialect.EXPLICIT_ZEROS, SEGMENT_BYTES)) {
      log.saveSnapshot(RESTORED);
      log.save(puts(RESTORED.index(), WRITTEN), new HardState(2, metadata.nodeId(), LAST_INDEX));
      log.force();
    }
    apply(db(directory), puts(RESTORED.index(), WRITTEN));
    return directory;
  }

  private static List<Entry> puts(long behind, String... keys) {
    List<Entry> entries = new ArrayList<>();
    for (String key : keys) {
      InternalRaftRequest.Builder put = InternalRaftRequest.newBuilder();
      put.getPutBuilder().setKey(ByteString.copyFromUtf8(key));
      Bytes data = Bytes.of(put.build().toByteArray());
      entries.add(new Entry(2, behind + entries.size() + 1, EntryType.NORMAL, data));
    }
    return entries;
  }

  private void apply(Path db, List<Entry> entries) throws IOException {
    ApplyRules rules = ApplyRules.of(EtcdRelease.V3_4.version());
    try (Db open = Db.open(disk, db, DbOptions.existing());
        Applier applier = Applier.open(open, rules, _ -> Bytes.EMPTY)) {
      for (Entry entry : entries) {
        applier.apply(entry);
      }
      applier.commit();
    }
  }

  private Path damagedMember(String name) throws IOException {
    Path directory = member(name);
    BitFlip.inRow(disk, db(directory), ROW_WITH_A_VALUE, -1);
    return directory;
  }

  private Path copy(Path directory, String name) throws IOException {
    Path copy = scratch.resolve(name);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(directory.relativize(file)));
      }
    }
    return copy;
  }

  private static Path db(Path directory) {
    return MemberDir.of(directory).db();
  }

  private Inquest inquest(Path... directories) throws IOException {
    return new Salvage(disk, _ -> Bytes.EMPTY, Progress.NONE)
        .inquest(Stream.of(directories).map(MemberDir::of).toList(), Optional.empty());
  }

  private static SalvagePlan plan(Inquest inquest) throws IOException {
    return SalvagePlan.decide(inquest.evidence(), UncommittedTail.KEEP);
  }

  private static List<DbEvidence.Kin> kin(List<Survivor> survivors) {
    return survivors.stream()
        .flatMap(survivor -> survivor.wholeDbs().stream())
        .map(DbEvidence.Whole::kin)
        .toList();
  }

  @Test
  void undamagedDbsAreProven() throws IOException {
    assertThat(plan(inquest(member("m1"), member("m2"), member("m3"))).losses()).isEmpty();
  }

  /// Two of the three may have their db from one leader.
  @Test
  void theMajorityIsTakenAndProvesNothing() throws IOException {
    Inquest inquest = inquest(damagedMember("m1"), member("m2"), member("m3"));
    assertThat(plan(inquest).losses())
        .containsExactly(new Loss.DisputedValues(db(scratch.resolve("m2"))));
    assertThat(kin(inquest.survivors()))
        .containsExactly(DbEvidence.Kin.OUTVOTED, DbEvidence.Kin.DISPUTED, DbEvidence.Kin.DISPUTED);
  }

  @Test
  void copiesOfADirectoryHaveOneVote() throws IOException {
    Path damaged = damagedMember("m1");
    Inquest inquest = inquest(damaged, copy(damaged, "m1.copy"), member("m2"));
    assertThat(plan(inquest).losses()).anyMatch(Loss.DisputedValues.class::isInstance);
    assertThat(kin(inquest.survivors())).containsOnly(DbEvidence.Kin.DISPUTED);
  }

  @Test
  void aCopyWithoutItsLogMakesNoMajority() throws IOException {
    Path damaged = damagedMember("m1");
    Path copy = copy(damaged, "m1.copy");
    disk.deleteTree(MemberDir.of(copy).walDir());
    Inquest inquest = inquest(damaged, copy, member("m2"));
    assertThat(plan(inquest).losses()).anyMatch(Loss.DisputedValues.class::isInstance);
    assertThat(kin(inquest.survivors())).containsOnly(DbEvidence.Kin.DISPUTED);
  }

  @Test
  void aDbReceivedFromALeaderHasNoVote() throws IOException {
    Path damaged = damagedMember("m1");
    Files.copy(db(damaged), MemberDir.of(damaged).receivedDb(LAST_INDEX));
    Inquest inquest = inquest(damaged, member("m2"));
    assertThat(plan(inquest).losses()).anyMatch(Loss.DisputedValues.class::isInstance);
    assertThat(kin(inquest.survivors())).hasSize(3).containsOnly(DbEvidence.Kin.DISPUTED);
  }

  @Test
  void anOutvotedDbStillTellsWhatWasCommitted() throws IOException {
    Path ahead = member("m1");
    apply(db(ahead), puts(LAST_INDEX, "acknowledged"));
    BitFlip.inRow(disk, db(ahead), ROW_WITH_A_VALUE, -1);
    disk.deleteTree(MemberDir.of(ahead).walDir());
    SalvagePlan plan = plan(inquest(ahead, member("m2"), member("m3")));
    assertThat(plan.limit()).isEqualTo(LAST_INDEX);
    assertThat(plan.losses())
        .contains(new Loss.Unreachable(LAST_INDEX + 1, LAST_INDEX + 1))
        .anyMatch(Loss.EndsEarly.class::isInstance);
  }

  /// The lease of `leased` in one db, and behind it a value in the other.
  @Test
  void aDamagedLeaseDoesNotHideWhatIsBehindIt() throws IOException {
    Path one = member("m1");
    Path other = member("m2");
    BitFlip.inRow(disk, db(one), 11, -1);
    BitFlip.inRow(disk, db(other), 13, -1);
    assertThat(plan(inquest(one, other)).losses()).anyMatch(Loss.DisputedValues.class::isInstance);
  }

  /// `t1`, written once, becomes `t0`.
  @Test
  void aDamagedKeyIsNoOtherWay() throws IOException {
    Path damaged = member("m1");
    BitFlip.inRow(disk, db(damaged), 10, 3);
    assertThat(plan(inquest(damaged, member("m2"))).losses())
        .anyMatch(Loss.DisputedValues.class::isInstance);
  }

  /// One of them refused a transaction that the other applied.
  @Test
  void membersThatWentDifferentWaysAreNotDamaged() throws IOException {
    Path one = member("m1");
    Path other = member("m2");
    apply(db(one), puts(LAST_INDEX, "refused by the other", "x", "y"));
    apply(db(other), puts(LAST_INDEX, "x", "y", "z"));
    Path none = scratch.resolve("no-log");
    List<Survivor> survivors =
        List.of(
            Survivor.look(disk, 0, MemberDir.of(one, none)),
            Survivor.look(disk, 1, MemberDir.of(other, none)));
    assertThat(kin(ValueComparison.of(disk, survivors)))
        .containsExactly(DbEvidence.Kin.UNKNOWN, DbEvidence.Kin.UNKNOWN);
  }

  @Test
  void aloneNothingShowsIt() throws IOException {
    Inquest inquest = inquest(damagedMember("m1"));
    assertThat(kin(inquest.survivors())).hasSize(1).doesNotContain(DbEvidence.Kin.DISPUTED);
  }
}
