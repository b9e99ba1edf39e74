package io.fireweed.archive.tick;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class WatchBufferTest {
  private static final Instant BEGIN = Instant.parse("2026-12-01T00:00:00Z");
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Two such rows fill a file.
  private static final int LARGE_BYTES = 4 << 20;

  @TempDir Path folder;
  private WatchBuffer buffer;

  @BeforeEach
  void begin() {
    buffer = new WatchBuffer(folder, 10);
  }

  @AfterEach
  void discard() throws IOException {
    buffer.discard();
  }

  private static Row row(long main, long sub, int sizeBytes) {
    byte[] value = new byte[sizeBytes];
    Arrays.fill(value, (byte) main);
    return Row.of(RevisionKey.put(new Revision(main, sub)), value);
  }

  private void append(long revision, int sizeBytes) throws IOException {
    buffer.append(List.of(row(revision, 0, sizeBytes)), BEGIN.plusSeconds(revision));
  }

  /// {@return the place and size of each row of a revision}
  private static List<String> read(RowSource reader, long revision) throws IOException {
    List<String> rows = new ArrayList<>();
    reader.read(
        revision,
        row -> {
          assertThat(row.value().mismatch(row(revision, 0, (int) row.value().byteSize()).value()))
              .isNegative();
          rows.add(row.main() + "/" + row.sub() + " " + row.value().byteSize());
        });
    return rows;
  }

  @Test
  void eachReaderGetsWholeRevisionsFromWhereItBegins() throws IOException {
    buffer.append(List.of(row(11, 0, 1), row(11, 1, 2), row(12, 0, 3)), BEGIN);
    RowSource first = buffer.reader(Duration.ZERO);
    assertThat(read(first, 11)).containsExactly("11/0 1", "11/1 2");
    append(13, 4);
    assertThat(read(first, 12)).containsExactly("12/0 3");
    assertThat(read(first, 13)).containsExactly("13/0 4");
    assertThat(read(buffer.reader(Duration.ZERO), 12)).containsExactly("12/0 3");
    assertThat(buffer.newest()).isEqualTo(13);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aRevisionBeforeItOrStillToComeIsGone() throws IOException {
    append(11, 1);
    for (long revision : List.of(10L, 12L)) {
      assertThatThrownBy(() -> read(buffer.reader(Duration.ofMillis(1)), revision))
          .isInstanceOf(WatchBuffer.Gone.class);
    }
    assertThat(buffer.goesOnFrom(9)).isFalse();
    assertThat(buffer.goesOnFrom(10)).isTrue();
  }

  @Test
  void aReaderWaitsForARevisionOrForTheEnd() throws Exception {
    RowSource reader = buffer.reader(PATIENCE.multipliedBy(2));
    FutureTask<List<String>> coming = waiting(() -> read(reader, 11));
    append(11, 1);
    assertThat(coming).succeedsWithin(PATIENCE).isEqualTo(List.of("11/0 1"));

    FutureTask<List<String>> never = waiting(() -> read(reader, 12));
    buffer.end();
    assertThat(never)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(WatchBuffer.Gone.class);
    assertThat(read(buffer.reader(Duration.ZERO), 11)).hasSize(1);
    assertThatThrownBy(() -> append(12, 1)).isInstanceOf(ClosedChannelException.class);
  }

  private static FutureTask<List<String>> waiting(Callable<List<String>> reading) {
    FutureTask<List<String>> task = new FutureTask<>(reading);
    Thread thread = Thread.ofPlatform().daemon().start(task);
    Eventually.within(
        PATIENCE,
        () -> "a reader that waits",
        () -> thread.getState() == Thread.State.TIMED_WAITING);
    return task;
  }

  @Test
  void onlyWholeFilesAreReleasedAndNeverTheLast() throws IOException {
    RowSource reader = buffer.reader(Duration.ZERO);
    for (long revision = 11; revision <= 15; revision++) {
      append(revision, LARGE_BYTES);
      assertThat(read(reader, revision)).containsExactly(revision + "/0 " + LARGE_BYTES);
    }

    buffer.release(11);
    assertThat(buffer.goesOnFrom(10)).isTrue();
    buffer.release(13);
    assertThat(buffer.goesOnFrom(11)).isFalse();
    assertThat(buffer.goesOnFrom(12)).isTrue();
    assertThatThrownBy(() -> read(buffer.reader(PATIENCE), 12))
        .isInstanceOf(WatchBuffer.Gone.class);
    assertThat(read(buffer.reader(Duration.ZERO), 13)).hasSize(1);
    assertThat(buffer.times().times()).containsOnlyKeys(13L, 14L, 15L);

    buffer.release(15);
    assertThat(read(buffer.reader(Duration.ZERO), 15)).hasSize(1);
    buffer.discard();
    assertThatThrownBy(() -> read(buffer.reader(PATIENCE), 15))
        .isInstanceOf(WatchBuffer.Gone.class);
  }

  @Test
  void theFirstAndLastTimeOfEachHalfSecondAreKept() throws IOException {
    long revision = 10;
    // The last is of a clock that was put back.
    for (long millis : List.of(0L, 200L, 499L, 500L, 5000L, 1000L)) {
      buffer.append(List.of(row(++revision, 0, 1)), BEGIN.plusMillis(millis));
    }
    assertThat(buffer.times().times())
        .containsOnlyKeys(11L, 13L, 14L, 15L, 16L)
        .contains(entry(14L, BEGIN.plusMillis(500)));
    assertThat(buffer.findTime(12)).contains(BEGIN.plusMillis(499));
    assertThat(buffer.findTime(17)).isEmpty();
  }
}
