package io.fireweed.restore.v2;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.snap.SnapName;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.SegmentName;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalSurvey;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class RunningDiskTest {
  @Test
  void aSnapFileThatAppearsWhileTheLogIsReadIsNotListed(@TempDir Path folder) throws IOException {
    MemberDir place = MemberDir.of(folder);
    Files.createDirectories(place.snapDir());
    Files.createFile(place.db());
    Path early = Files.createFile(place.raftSnapshot(new SnapName(2, 10)));
    Disk disk = new RunningDisk(new LocalDisk(), place);
    Files.createFile(place.raftSnapshot(new SnapName(2, 20)));

    assertThat(disk.list(place.snapDir())).containsExactly(early);
  }

  @Test
  void recordsThatAreWrittenWhileTheLogIsReadStayZeros(@TempDir Path folder) throws IOException {
    MemberDir place = MemberDir.of(folder);
    try (WalWriter writer =
        WalWriter.create(
            new LocalDisk(), place.walDir(), new WalMetadata(1, 2), Dialect.EXPLICIT_ZEROS)) {
      append(writer, 1);
      append(writer, 2);
      Disk disk = new RunningDisk(new LocalDisk(), place);
      append(writer, 3);
      WalSurvey survey = LenientWal.scan(disk, place.walDir(), _ -> {});

      assertThat(survey.log().lastIndex()).isEqualTo(2);
      assertThat(survey.isWhole()).isTrue();
    }
  }

  @Test
  void whatStandsBehindARealHoleIsShown(@TempDir Path folder) throws IOException {
    MemberDir place = MemberDir.of(folder);
    byte[] stored = new byte[200_000];
    stored[100_001] = 1;
    Path segment =
        Files.write(
            Files.createDirectories(place.walDir()).resolve(SegmentName.FIRST.fileName()), stored);
    ByteBuffer shown = ByteBuffer.allocate(stored.length);
    try (DiskFile file = new RunningDisk(new LocalDisk(), place).openRead(segment)) {
      file.readFully(shown, 0);
    }

    assertThat(shown.array()).isEqualTo(stored);
  }

  private static void append(WalWriter writer, long index) throws IOException {
    writer.save(
        List.of(new Entry(2, index, EntryType.NORMAL, Bytes.of(new byte[40]))),
        new HardState(2, 1, 0));
    writer.force();
  }
}
