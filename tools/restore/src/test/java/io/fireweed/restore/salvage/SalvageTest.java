package io.fireweed.restore.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.LogMark;
import io.fireweed.format.wal.WalSurvey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class SalvageTest {
  private static final String WAL = "0000000000000000-0000000000000000.wal";

  private final Disk disk = new LocalDisk();
  private final Salvage salvage =
      new Salvage(disk, password -> Bytes.ofUtf8("$2a$"), Progress.NONE);

  @TempDir Path scratch;

  private SalvageReport run(UncommittedTail tail, Path... directories) throws IOException {
    Inquest inquest =
        salvage.inquest(
            List.of(directories).stream().map(MemberDir::of).toList(), Optional.empty());
    SalvagePlan plan = SalvagePlan.decide(inquest.evidence(), tail);
    return salvage.carryOut(inquest, plan, scratch.resolve("salvaged.db"));
  }

  private Map<String, String> pairs(Path file) throws IOException {
    Map<String, String> pairs = new TreeMap<>();
    try (DbFile db = DbFile.open(disk, file);
        ReadTx tx = db.read()) {
      Cursor rows = tx.requireBucket(EtcdBucket.KEY.bytes()).cursor();
      while (rows.next()) {
        KeyValue row = KeyValue.decode(rows.value(), new Origin("row", 0));
        pairs.put(row.key().toUtf8(), row.value().toUtf8());
      }
    }
    return pairs;
  }

  private Path v36Dirty() throws IOException {
    Path member = scratch.resolve("v36");
    Files.createDirectories(member.resolve("member/snap"));
    Files.createDirectories(member.resolve("member/wal"));
    Fixtures.copyFile("v36-dirty/db", member.resolve("member/snap/db"));
    Fixtures.copyFile("v36-dirty/" + WAL, member.resolve("member/wal/" + WAL));
    return member;
  }

  private Path v34(String name) {
    return Fixtures.copyTree(name, scratch.resolve(name));
  }

  @Test
  void acknowledgedWritesBeyondTheLastCommitComeBack() throws IOException {
    for (Path directory : List.of(v34("v34-dirty"), v36Dirty())) {
      SalvageReport report = run(UncommittedTail.ASK, directory);
      assertThat(pairs(report.output()).keySet())
          .as("%s", directory)
          .containsExactly("k1", "k2", "k3", "k4", "k5");
      assertThat(report.isProven()).isTrue();
      assertThat(report.revision()).isEqualTo(6);
      assertThat(report.baseRevision()).isZero();
      assertThat(report.replayed().getFirst().revisions()).isEqualTo(5);
      Files.delete(report.output());
    }
  }

  @Test
  void aLostDbIsRebuiltFromTheWholeLog() throws IOException {
    Path directory = v34("v34-single");
    Path db = directory.resolve("member/snap/db");
    Map<String, String> expected = pairs(db);
    Files.delete(db);
    SalvageReport report = run(UncommittedTail.ASK, directory);
    assertThat(report.plan().base().source()).isInstanceOf(BaseCandidate.Source.EmptyStore.class);
    assertThat(pairs(report.output())).isEqualTo(expected);
    assertThat(report.revision()).isEqualTo(14);
  }

  @Test
  void anIntactDbIsEnoughWithoutALog() throws IOException {
    Path directory = v34("v34-single");
    Map<String, String> expected = pairs(directory.resolve("member/snap/db"));
    disk.deleteTree(directory.resolve("member/wal"));
    SalvageReport report = run(UncommittedTail.ASK, directory);
    assertThat(pairs(report.output())).isEqualTo(expected);
    assertThat(report.isProven()).as("nothing tells what the log held").isFalse();
  }

  @Test
  void aHoleInTheLogIsReportedAndNeverCalledATail() throws IOException {
    Path directory = v34("v34-single");
    Files.delete(directory.resolve("member/snap/db"));
    overwrite(directory.resolve("member/wal/" + WAL), 4096, new byte[512]);
    SalvageReport report = run(UncommittedTail.KEEP, directory);
    assertThat(report.plan().limit()).isEqualTo(16);
    assertThat(report.plan().losses())
        .contains(new Loss.Unreachable(17, 19))
        .anyMatch(Loss.Unproven.class::isInstance);
  }

  @Test
  void aTailTornByAPowerCutIsNoLossButACutFileIsInDoubt() throws IOException {
    Path torn = v34("v34-dirty");
    Path segment = torn.resolve("member/wal/" + WAL);
    WalSurvey whole = LenientWal.scan(disk, torn.resolve("member/wal"));
    long end = whole.segments().getLast().endOffset();
    overwrite(segment, end, HexFormat.of().parseHex("f803000000000000080210ff"));
    SalvageReport report = run(UncommittedTail.ASK, torn);
    assertThat(pairs(report.output())).hasSize(5);
    assertThat(report.isProven()).isTrue();
    Files.delete(report.output());
    try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      channel.truncate(end + 20);
    }
    assertThat(run(UncommittedTail.KEEP, torn).isProven()).isFalse();
  }

  /// Each length reaches into the zeros behind the log, where it seems to have a zeroed sector.
  @Test
  void garbageAtTheEndOfALogDoesNotPassForAPowerCut() throws IOException {
    Path damaged = v34("v34-dirty");
    Path wal = damaged.resolve("member/wal");
    long end = LenientWal.scan(disk, wal).segments().getLast().endOffset();
    for (String length : List.of("ffffffffffffffff", "f903000000000000", "f8a1b2c3d4e5f600")) {
      overwrite(wal.resolve(WAL), end, HexFormat.of().parseHex(length + "5a".repeat(200)));
      SalvageReport report = run(UncommittedTail.KEEP, damaged);

      assertThat(pairs(report.output())).hasSize(5);
      assertThat(report.isProven()).as("with the length %s", length).isFalse();
      Files.delete(report.output());
    }
  }

  @Test
  void aLogThatEndsBeforeItsOwnDbProvesNothing() throws IOException {
    Path directory = v34("v34-single");
    Path segment = directory.resolve("member/wal/" + WAL);
    int entry17 = 1648;
    overwrite(segment, entry17, new byte[(int) Files.size(segment) - entry17]);
    SalvageReport report = run(UncommittedTail.ASK, directory);
    assertThat(report.revision()).as("the db holds more than the log").isEqualTo(14);
    assertThat(report.isProven()).as("entries after the db's last may be gone").isFalse();
  }

  @Test
  void aDamagedDbFallsBackToTheStateBeforeAndTheLogMakesUpForIt() throws IOException {
    Path directory = v34("v34-single");
    Path db = directory.resolve("member/snap/db");
    Map<String, String> expected = pairs(db);
    byte[] first = new byte[8192];
    try (FileChannel channel = FileChannel.open(db, StandardOpenOption.READ)) {
      channel.read(ByteBuffer.wrap(first), 0);
    }
    ByteBuffer metas = ByteBuffer.wrap(first).order(ByteOrder.LITTLE_ENDIAN);
    int newer = metas.getLong(16 + 48) > metas.getLong(4096 + 16 + 48) ? 0 : 1;
    overwrite(db, newer * 4096L + 16 + 20, new byte[] {99});
    SalvageReport report = run(UncommittedTail.ASK, directory);
    assertThat(pairs(report.output())).isEqualTo(expected);
    assertThat(report.isProven()).isTrue();
  }

  @Test
  void anOlderSnapshotJoinsASurvivingLog() throws IOException {
    Path directory = v34("v34-single");
    Map<String, String> expected = pairs(directory.resolve("member/snap/db"));
    Files.delete(directory.resolve("member/snap/db"));
    Path snapshot = Fixtures.copyFile("v34-snapshot.db", scratch.resolve("old.db"));
    Inquest inquest = salvage.inquest(List.of(MemberDir.of(directory)), Optional.of(snapshot));
    SalvagePlan plan = SalvagePlan.decide(inquest.evidence(), UncommittedTail.ASK);
    assertThat(plan.base().source()).isInstanceOf(BaseCandidate.Source.Snapshot.class);
    SalvageReport report = salvage.carryOut(inquest, plan, scratch.resolve("salvaged.db"));
    assertThat(pairs(report.output())).isEqualTo(expected);
  }

  @Test
  void aLogThatEndsBeforeAnOlderSnapshotIsNotAsTheCrashLeftIt() throws IOException {
    Path directory = v34("v34-single");
    Path snapshot = Files.move(directory.resolve("member/snap/db"), scratch.resolve("old.db"));
    LogCut.before(disk, directory, 17);
    Inquest inquest = salvage.inquest(List.of(MemberDir.of(directory)), Optional.of(snapshot));
    SalvagePlan plan = SalvagePlan.decide(inquest.evidence(), UncommittedTail.KEEP);
    assertThat(plan.losses()).containsExactly(new Loss.EndsEarly(19, List.of(directory)));
  }

  /// Our member would refuse to start on such a log, and name this verb.
  @Test
  void aLogThatEndsBeforeItsDurableMarkHasLostItsEnd() throws IOException {
    Path directory = v34("v34-single");
    MemberDir member = MemberDir.of(directory);
    Files.delete(member.db());
    WalSurvey log = LenientWal.scan(disk, member.walDir());
    ByteBuffer mark = ByteBuffer.allocate(LogMark.BYTES);
    new LogMark(log.end().orElseThrow(), log.hardState().orElseThrow().term(), 19).encode(1, mark);
    Files.write(member.durableMark(), Arrays.copyOf(mark.array(), 2 * LogMark.SLOT_BYTES));
    SalvageReport whole = run(UncommittedTail.ASK, directory);
    assertThat(whole.isProven()).isTrue();
    Files.delete(whole.output());
    LogCut.before(disk, directory, 19);
    SalvageReport cut = run(UncommittedTail.KEEP, directory);
    assertThat(cut.isProven()).isFalse();
    assertThat(cut.survivors().getFirst().mark()).isInstanceOf(MarkEvidence.EndLost.class);
    Files.delete(cut.output());
    Files.delete(member.durableMark());
    assertThat(run(UncommittedTail.ASK, directory).isProven()).as("without a mark").isTrue();
  }

  /// Our member would refuse this one too.
  @Test
  void aDamagedDurableMarkMayHideALostEnd() throws IOException {
    Path directory = v34("v34-single");
    MemberDir member = MemberDir.of(directory);
    Files.delete(member.db());
    LogCut.before(disk, directory, 19);
    for (int bytes : new int[] {0, LogMark.BYTES, 2 * LogMark.SLOT_BYTES}) {
      Files.write(member.durableMark(), new byte[bytes]);
      SalvageReport report = run(UncommittedTail.KEEP, directory);
      assertThat(report.isProven()).as("%d zeros", bytes).isFalse();
      Files.delete(report.output());
    }
  }

  @Test
  void anUnreadableDurableMarkDoesNotEndTheSalvage() throws IOException {
    Path directory = v34("v34-single");
    Files.write(MemberDir.of(directory).durableMark(), new byte[2 * LogMark.SLOT_BYTES]);
    Disk failing =
        refusing(MemberDir.DURABLE_MARK, path -> new IOException(path + ": input/output error"));
    Inquest inquest =
        new Salvage(failing, _ -> Bytes.EMPTY, Progress.NONE)
            .inquest(List.of(MemberDir.of(directory)), Optional.empty());
    SalvagePlan plan = SalvagePlan.decide(inquest.evidence(), UncommittedTail.KEEP);
    assertThat(plan.limit()).isEqualTo(19);
    assertThat(plan.losses()).hasOnlyElementsOfType(Loss.Unproven.class).isNotEmpty();
  }

  /// The db contradicts its log, and so looks like that of another cluster.
  @Test
  void aDbWithADamagedValueStillShowsThatTheLogLostItsEnd() throws IOException {
    Path directory = v34("v34-single");
    BitFlip.inRow(disk, MemberDir.of(directory).db(), 8, -1);
    LogCut.before(disk, directory, 17);
    assertThat(run(UncommittedTail.KEEP, directory).isProven()).isFalse();
  }

  @Test
  void aSnapshotMayBeOlderThanTheRestoreALogBeginsWith() throws IOException {
    Path directory = Fixtures.copyTree("v35-restored/m1", scratch.resolve("m1"));
    Path db = directory.resolve("member/snap/db");
    Path snapshot = Files.move(db, scratch.resolve("old.db"));
    Inquest inquest = salvage.inquest(List.of(MemberDir.of(directory)), Optional.of(snapshot));
    SalvagePlan plan = SalvagePlan.decide(inquest.evidence(), UncommittedTail.KEEP);
    assertThat(plan.losses())
        .contains(new Loss.DoubtfulBase(snapshot, BaseCandidate.Lineage.RESTORED));
  }

  @Test
  void aSnapshotOfAnotherClusterIsRefused() throws IOException {
    Path directory = v34("v34-segments");
    Files.delete(directory.resolve("member/snap/db"));
    Path restored = Fixtures.copyTree("v35-restored/m1", scratch.resolve("m1"));
    Path foreign = restored.resolve("member/snap/db");
    Inquest inquest = salvage.inquest(List.of(MemberDir.of(directory)), Optional.of(foreign));
    assertThatThrownBy(inquest::evidence)
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("the logs here do not continue this snapshot");
  }

  @Test
  void aRestoredMembersLogAloneIsNotTakenForTheWholeHistory() throws IOException {
    Path directory = Fixtures.copyTree("v35-restored/m1", scratch.resolve("m1"));
    Files.delete(directory.resolve("member/snap/db"));
    assertThatThrownBy(() -> run(UncommittedTail.KEEP, directory))
        .isInstanceOf(CorruptException.class);
    assertThat(scratch.resolve("salvaged.db")).doesNotExist();
  }

  @Test
  void membersThatSeveralReleasesRestoredAreOneCluster() throws IOException {
    Path second = Fixtures.copyTree("v34-restored/m2", scratch.resolve("m2"));
    for (String release : List.of("v34", "v35", "v36", "v37")) {
      Path first = Fixtures.copyTree(release + "-restored/m1", scratch.resolve(release));
      SalvageReport report = run(UncommittedTail.ASK, second, first);
      assertThat(report.isProven()).as(release).isTrue();
      assertThat(report.revision()).isEqualTo(14);
      Files.delete(report.output());
    }
  }

  @Test
  void theDbNamesTheVotersWhereTheLogNoLongerDoes() throws IOException {
    Path directory = v34("v34-segments");
    Files.delete(directory.resolve("member/wal/" + WAL));
    for (Path file : disk.list(directory.resolve("member/snap"))) {
      if (file.toString().endsWith(".snap")) {
        Files.delete(file);
      }
    }
    SalvageReport report = run(UncommittedTail.ASK, directory);
    assertThat(report.plan().electorate()).isInstanceOf(Electorate.SingleVoter.class);
    assertThat(report.isProven()).isTrue();
  }

  @Test
  void whatMayNotBeReadIsNotTakenForDamaged() throws IOException {
    Path directory = v34("v34-single");
    Files.write(MemberDir.of(directory).durableMark(), new byte[2 * LogMark.SLOT_BYTES]);
    for (String closed :
        List.of("member/snap/db", "member/wal/" + WAL, "member/" + MemberDir.DURABLE_MARK)) {
      Disk stranger = refusing(closed, path -> new AccessDeniedException(path.toString()));
      assertThatThrownBy(() -> Survivor.look(stranger, 0, MemberDir.of(directory)))
          .isInstanceOf(AccessDeniedException.class)
          .hasMessageContaining(closed);
    }
  }

  /// {@return a disk that does not let one file be read}
  private Disk refusing(String closed, Function<Path, IOException> refusal) {
    return new LayeredDisk(disk) {
      @Override
      protected DiskFile layered(DiskFile file) {
        return file;
      }

      @Override
      public DiskFile openRead(Path path) throws IOException {
        if (path.endsWith(closed)) {
          throw refusal.apply(path);
        }
        return super.openRead(path);
      }
    };
  }

  @Test
  void inputsStayAsTheyAreAndOutputsAreNeverReplaced() throws IOException {
    Path directory = v34("v34-dirty");
    byte[] db = Files.readAllBytes(directory.resolve("member/snap/db"));
    SalvageReport report = run(UncommittedTail.ASK, directory);
    assertThat(directory.resolve("member/snap/db")).hasBinaryContent(db);
    assertThatThrownBy(() -> run(UncommittedTail.ASK, directory))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(disk.list(scratch)).containsExactlyInAnyOrder(directory, report.output());
  }

  @Test
  void aDirectoryWithoutAMemberIsNamed() {
    assertThatThrownBy(() -> run(UncommittedTail.ASK, scratch))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("without one named 'member'");
  }

  private static void overwrite(Path file, long offset, byte[] bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(bytes), offset);
    }
  }
}
