package io.fireweed.recovery.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("recovery")
class LogEndsTest {
  private static final long SEGMENT_BYTES = 64_000;
  private static final InstantSource AN_HOUR_LATER =
      InstantSource.offset(InstantSource.system(), Duration.ofHours(1));

  @TempDir private Path folder;
  private Path wal;
  private WalWriter log;
  private int openCount;
  private boolean isDiskFailing;

  private final Disk disk =
      new LayeredDisk(new LocalDisk()) {
        @Override
        protected DiskFile layered(DiskFile file) {
          openCount++;
          return file;
        }

        @Override
        public DiskFile openRead(Path path) throws IOException {
          if (isDiskFailing) {
            throw new IOException("Input/output error");
          }
          return super.openRead(path);
        }
      };

  @BeforeEach
  void writeOneEntry() throws IOException {
    wal = folder.resolve("wal");
    log =
        WalWriter.create(
            new LocalDisk(), wal, new WalMetadata(1, 2), Dialect.EXPLICIT_ZEROS, SEGMENT_BYTES);
    append(1);
  }

  @AfterEach
  void closeLog() throws IOException {
    log.close();
  }

  @Test
  void aLogThatHasRestedIsReadOnceEvenIfItsDirectoryMoves() throws IOException {
    LogEnds ends = new LogEnds(disk, AN_HOUR_LATER);
    assertThat(endOf(ends)).isEqualTo(1);
    openCount = 0;

    wal = Files.move(wal, folder.resolve("aside"));

    assertThat(endOf(ends)).isEqualTo(1);
    assertThat(openCount).isZero();
  }

  @Test
  void aWriteIsNoticedThoughTheFileKeepsItsSizeAndItsModificationTime() throws IOException {
    LogEnds ends = new LogEnds(disk, AN_HOUR_LATER);
    assertThat(endOf(ends)).isEqualTo(1);
    Path segment = segments().getFirst();
    FileTime modified = Files.getLastModifiedTime(segment);
    awaitLaterFileTime();

    append(2);
    Files.setLastModifiedTime(segment, modified);

    assertThat(endOf(ends)).isEqualTo(2);
  }

  @Test
  void aLogThatWasJustWrittenIsReadEachTime() throws IOException {
    Instant written = Files.getLastModifiedTime(segments().getFirst()).toInstant();
    LogEnds ends = new LogEnds(disk, InstantSource.fixed(written.plusSeconds(1)));
    assertThat(endOf(ends)).isEqualTo(1);
    openCount = 0;

    assertThat(endOf(ends)).isEqualTo(1);
    assertThat(openCount).isPositive();
  }

  @Test
  void aLogThatCouldNotBeReadIsReadAgain() throws IOException {
    LogEnds ends = new LogEnds(disk, AN_HOUR_LATER);
    isDiskFailing = true;
    assertThat(endOf(ends)).isZero();

    isDiskFailing = false;

    assertThat(endOf(ends)).isEqualTo(1);
  }

  /// The test's clock is an hour ahead, but the file system's may not have moved at all.
  private void awaitLaterFileTime() throws IOException {
    Path probe = Files.createFile(folder.resolve("probe"));
    FileTime created = Files.getLastModifiedTime(probe);
    Eventually.within(
        Duration.ofMinutes(2),
        () -> "a later time of a file",
        () -> Files.getLastModifiedTime(Files.writeString(probe, "x")).compareTo(created) > 0);
  }

  private void append(long index) throws IOException {
    log.save(
        List.of(new Entry(1, index, EntryType.NORMAL, Bytes.EMPTY)), new HardState(1, 1, index));
    log.force();
  }

  private List<Path> segments() throws IOException {
    return disk.list(wal).stream().filter(file -> file.toString().endsWith(".wal")).toList();
  }

  private long endOf(LogEnds ends) throws IOException {
    return ends.of(wal, segments());
  }
}
