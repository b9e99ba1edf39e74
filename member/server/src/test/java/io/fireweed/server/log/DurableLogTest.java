package io.fireweed.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.datadir.InUse;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.snap.SnapFile;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalRepair;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.raft.log.LogPosition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("server")
class DurableLogTest {
  private static final WalMetadata METADATA = new WalMetadata(1, 2);
  private static final LogOptions SMALL = new LogOptions(Dialect.EXPLICIT_ZEROS, 4096, 10, 2, 2);

  private final Disk disk = new LocalDisk();

  @TempDir Path temporary;

  @Test
  void anAppendThatMustBeDurableCostsOneSynchronizationAndACommitNone() throws IOException {
    CrashDisk counting = new CrashDisk();
    try (DurableLog log =
        DurableLog.create(counting, LogScenario.MEMBER, METADATA, List.of(), LogOptions.DEFAULT)) {
      OneThread.append(log, LogModel.ready(Optional.empty(), entries(1, 1), state(0)));
      int before = counting.forceCount();
      OneThread.append(log, LogModel.ready(Optional.empty(), entries(2, 9), state(1)));
      assertThat(counting.forceCount()).isEqualTo(before + 1);
      OneThread.append(log, LogModel.ready(Optional.empty(), List.of(), state(9)));
      assertThat(counting.forceCount()).isEqualTo(before + 1);
      OneThread.append(
          log, LogModel.ready(Optional.empty(), List.of(), Optional.of(new HardState(2, 1, 9))));
      assertThat(counting.forceCount()).isEqualTo(before + 2);
    }
  }

  @Test
  void anOpenLogIsLockedAsEtcdLocksItAndAClosedOneIsFree() throws IOException {
    MemberDir member = member();
    try (DurableLog log = DurableLog.create(disk, member, METADATA, List.of(), SMALL)) {
      for (int i = 1; i < 100; i += 10) {
        OneThread.append(log, LogModel.ready(Optional.empty(), entries(i, i + 9), state(i)));
      }
      assertThat(disk.list(member.walDir())).hasSizeGreaterThan(1);
      assertThat(member.inUse(disk)).isInstanceOf(InUse.Held.class);
      assertThatThrownBy(() -> DurableLog.open(disk, member, SMALL))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("locked by another program");
    }
    assertThat(member.inUse(disk)).isEqualTo(new InUse.Free());
    DurableLog.open(disk, member, SMALL).close();
  }

  @Test
  void snapshotsForgetOldEntriesAndPurgeWhatLiesBeforeTheOldestKept() throws IOException {
    MemberDir member = member();
    try (DurableLog log = DurableLog.create(disk, member, METADATA, List.of(), SMALL)) {
      for (int i = 1; i <= 1000; i += 10) {
        OneThread.append(log, LogModel.ready(Optional.empty(), entries(i, i + 9), state(i + 9)));
        if (i % 100 == 91) {
          OneThread.takeSnapshot(log, i + 9, LogModel.MEMBERS);
        }
      }
      assertThat(log.firstIndex()).isEqualTo(991);
      assertThat(names(member.snapDir(), ".snap")).hasSize(2);
    }
    List<String> segments = names(member.walDir(), ".wal");
    assertThat(segments.getFirst()).isNotEqualTo("0000000000000000-0000000000000000.wal");
    long second = Long.parseLong(segments.get(1).substring(17, 33), 16);
    assertThat(second).isGreaterThan(900);
    try (DurableLog log = DurableLog.open(disk, member, SMALL).log()) {
      assertThat(log.snapshot().orElseThrow().index()).isEqualTo(1000);
      assertThat(log.lastIndex()).isEqualTo(1000);
    }
  }

  /// Members of etcd 3.7 end at such an entry, and at every start after it.
  @Test
  void entriesOfTheV2ApiGoWithTheNextWriteOnceASnapshotCoversThem() throws IOException {
    MemberDir member = member();
    Bytes bare = new ProtoWriter().varint(1, 7).utf8(2, "PUT").utf8(3, "/0/version").toBytes();
    Bytes wrapped = new ProtoWriter().message(2, new ProtoWriter().utf8(2, "PUT")).toBytes();
    Bytes other = new ProtoWriter().message(4, new ProtoWriter().utf8(1, "key")).toBytes();
    List<Entry> mixed = new ArrayList<>();
    for (Bytes data : List.of(other, bare, other, wrapped, other, other)) {
      mixed.add(new Entry(1, mixed.size() + 1, EntryType.NORMAL, data));
    }
    try (DurableLog log = DurableLog.create(disk, member, METADATA, List.of(), SMALL)) {
      OneThread.append(log, LogModel.ready(Optional.empty(), mixed, state(6)));
    }
    try (DurableLog log = DurableLog.open(disk, member, SMALL).log()) {
      assertThat(log.lastV2Entry()).as("also after a start").isEqualTo(4);
      log.forgetV2Entries(new RaftSnapshot(Bytes.ofUtf8("{}"), LogModel.MEMBERS, 5, 1));
      assertThat(log.firstIndex()).isEqualTo(1);
      OneThread.append(log, LogModel.ready(Optional.empty(), entries(7, 7), state(6)));
      assertThat(log.firstIndex()).isEqualTo(5);
      assertThat(log.snapshot().orElseThrow().index()).isEqualTo(5);
      assertThat(log.lastV2Entry()).isZero();
    }
  }

  @Test
  void aSnapshotThatDoesNotReadIsPassedOverForTheOneBefore() throws IOException {
    MemberDir member = member();
    try (DurableLog log = DurableLog.create(disk, member, METADATA, List.of(), SMALL)) {
      OneThread.append(log, LogModel.ready(Optional.empty(), entries(1, 20), state(20)));
      OneThread.takeSnapshot(log, 10, LogModel.MEMBERS);
      OneThread.takeSnapshot(log, 20, LogModel.MEMBERS);
    }
    Path newest = member.snapDir().resolve(names(member.snapDir(), ".snap").getLast());
    Files.write(newest, new byte[] {1, 2, 3});
    RaftSnapshot orphan = new RaftSnapshot(Bytes.EMPTY, LogModel.MEMBERS, 15, 1);
    SnapFile.write(disk, member.snapDir(), orphan, Dialect.EXPLICIT_ZEROS);
    try (DurableLog log = DurableLog.open(disk, member, SMALL).log()) {
      assertThat(log.snapshot().orElseThrow().index()).isEqualTo(10);
      assertThat(log.lastIndex()).isEqualTo(20);
      assertThat(log.entries(11, 21, Long.MAX_VALUE)).isEqualTo(entries(11, 20));
    }
  }

  @Test
  void aTornTailIsCutOffEachTimeThatThereIsOne() throws IOException {
    MemberDir member = member();
    DurableLog.create(disk, member, METADATA, List.of(), SMALL).close();
    for (int round = 1; round <= 3; round++) {
      try (DurableLog log = DurableLog.open(disk, member, SMALL).log()) {
        OneThread.append(
            log, LogModel.ready(Optional.empty(), entries(round, round), state(round)));
      }
      Path segment = member.walDir().resolve(names(member.walDir(), ".wal").getLast());
      tear(segment);
      try (OpenLog open = DurableLog.open(disk, member, SMALL)) {
        assertThat(open.repair()).isInstanceOf(WalRepair.Repaired.class);
        assertThat(open.log().lastIndex()).isEqualTo(round);
      }
    }
  }

  @Test
  void aHoleWithRecordsBehindItIsRefusedWithTheCommandThatReadsThem() throws IOException {
    MemberDir member = member();
    try (DurableLog log =
        DurableLog.create(disk, member, METADATA, List.of(), LogOptions.DEFAULT)) {
      for (int i = 1; i < 100; i++) {
        OneThread.append(log, LogModel.ready(Optional.empty(), entries(i, i), state(i)));
      }
    }
    Path segment = member.walDir().resolve(names(member.walDir(), ".wal").getLast());
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(1024);
      file.write(new byte[512]);
    }
    byte[] before = Files.readAllBytes(segment);
    assertThatThrownBy(() -> DurableLog.open(disk, member, LogOptions.DEFAULT))
        .isInstanceOfSatisfying(
            Fault.class,
            fault -> assertThat(fault.hint().orElse(Advice.NONE).text()).contains("salvage"));
    assertThat(Files.readAllBytes(segment)).isEqualTo(before);
    assertThat(member.inUse(disk)).isEqualTo(new InUse.Free());
  }

  @Test
  void dbsThatCameWithOlderSnapshotsGoWhenTheMemberSavesItsOwn() throws IOException {
    MemberDir member = member();
    try (DurableLog log = DurableLog.create(disk, member, METADATA, List.of(), SMALL)) {
      OneThread.append(log, LogModel.ready(Optional.empty(), entries(1, 20), state(20)));
      for (long index : new long[] {5, 10, 21}) {
        disk.create(member.receivedDb(index)).close();
      }
      OneThread.takeSnapshot(log, 10, LogModel.MEMBERS);
    }
    assertThat(names(member.snapDir(), ".db"))
        .containsExactly("000000000000000a.snap.db", "0000000000000015.snap.db");
  }

  @Test
  void entriesBehindASnapshotThatIsBeingSentStayUntilThatHasEnded() throws IOException {
    try (DurableLog log = DurableLog.create(disk, member(), METADATA, List.of(), SMALL)) {
      OneThread.append(log, LogModel.ready(Optional.empty(), entries(1, 100), state(100)));
      log.hold(2, 30);
      OneThread.takeSnapshot(log, 80, LogModel.MEMBERS);
      assertThat(log.firstIndex()).isEqualTo(31);
      log.hold(2, 50);
      log.release(2, 30);
      OneThread.takeSnapshot(log, 90, LogModel.MEMBERS);
      assertThat(log.firstIndex()).isEqualTo(51);
      log.release(2, log.heldFor(2).orElseThrow());
      OneThread.takeSnapshot(log, 100, LogModel.MEMBERS);
      assertThat(log.firstIndex()).isEqualTo(91);
    }
  }

  /// As a member of etcd may leave it that lost its power while it saved.
  @Test
  void aStateAheadOfTheLogTakesNoSnapshotUntilTheLogHasCaughtUp() throws IOException {
    MemberDir member = member();
    ConfState members = LogModel.MEMBERS;
    RaftSnapshot taken = new RaftSnapshot(Bytes.ofUtf8("{}"), members, 15, 1);
    try (DurableLog log = DurableLog.create(disk, member, METADATA, List.of(), SMALL)) {
      OneThread.append(log, LogModel.ready(Optional.empty(), entries(1, 10), state(10)));
      log.beginAt(new LogPosition(1, 15), members);
      assertThat(log.hardState().commit()).isEqualTo(10);
      log.writeSnapshot(taken);
      log.rememberSnapshot(taken);
      assertThat(log.snapshot().orElseThrow().index()).isZero();
      OneThread.append(log, LogModel.ready(Optional.empty(), entries(11, 20), state(20)));
      log.writeSnapshot(taken);
      log.rememberSnapshot(taken);
    }
    try (DurableLog log = DurableLog.open(disk, member, SMALL).log()) {
      assertThat(log.snapshot().orElseThrow().index()).isEqualTo(15);
    }
  }

  @Test
  void afterAFailedWriteTheLogIsOfNoUse() throws IOException {
    CrashDisk failing = new CrashDisk();
    DurableLog log = DurableLog.create(failing, LogScenario.MEMBER, METADATA, List.of(), SMALL);
    failing.stopBefore(failing.eventCount() + 1);
    assertThatThrownBy(
            () -> OneThread.append(log, LogModel.ready(Optional.empty(), entries(1, 1), state(0))))
        .isInstanceOf(IOException.class);
    failing.stopBefore(Integer.MAX_VALUE);
    assertThatThrownBy(
            () -> OneThread.append(log, LogModel.ready(Optional.empty(), entries(1, 1), state(0))))
        .isInstanceOf(IllegalStateException.class);
    log.close();
    DurableLog.open(failing, LogScenario.MEMBER, SMALL).close();
  }

  private MemberDir member() {
    return MemberDir.of(temporary.resolve("m1"));
  }

  private static Optional<HardState> state(long commit) {
    return Optional.of(new HardState(1, 1, commit));
  }

  private static List<Entry> entries(long from, long to) {
    return LongStream.rangeClosed(from, to)
        .mapToObj(i -> new Entry(1, i, EntryType.NORMAL, Bytes.ofUtf8("entry %040d".formatted(i))))
        .toList();
  }

  /// Puts the beginning of a record behind the last one; what would follow it is zero.
  private static void tear(Path segment) throws IOException {
    byte[] content = Files.readAllBytes(segment);
    int end = content.length;
    while (end > 0 && content[end - 1] == 0) {
      end--;
    }
    end = (end + 7) / 8 * 8;
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(end);
      file.write(new byte[] {(byte) 0xc0, 3, 0, 0, 0, 0, 0, 0, 8, 2});
    }
  }

  private List<String> names(Path directory, String ending) throws IOException {
    return disk.list(directory).stream()
        .map(path -> path.getFileName().toString())
        .filter(name -> name.endsWith(ending))
        .toList();
  }
}
