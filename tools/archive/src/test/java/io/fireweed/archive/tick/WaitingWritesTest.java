package io.fireweed.archive.tick;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.rows.Row;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class WaitingWritesTest {
  private static final List<String> PREFIXES = List.of("/leases/", "compact");
  private final WaitingWrites waiting = new WaitingWrites(PREFIXES);
  private WatchBuffer buffer;

  @BeforeEach
  void begin(@TempDir Path folder) {
    buffer = new WatchBuffer(folder, 10);
  }

  @AfterEach
  void discard() throws IOException {
    buffer.discard();
  }

  @Test
  void oneOtherKeyInATransactionEndsTheWaitUntilItIsStored() throws IOException {
    delete("/leases/a", "compact");
    assertThat(waiting.areAllAfter(10, buffer)).isTrue();
    delete("/leases/a", "/leases", "/leases/b");
    delete("/leases/a");
    assertThat(waiting.areAllAfter(10, buffer)).isFalse();
    assertThat(waiting.areAllAfter(11, buffer)).isFalse();
    assertThat(waiting.areAllAfter(12, buffer)).isTrue();
  }

  @Test
  void revisionsThatMustBeStoredAgainAreExaminedAgain() throws IOException {
    delete("/pods/a");
    delete("/leases/a");
    assertThat(waiting.areAllAfter(11, buffer)).isTrue();
    assertThat(waiting.areAllAfter(10, buffer)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"100, 7500", "500, 7500", "2000, 6000", "3750, 7500", "3751, 0", "0, 0"})
  void thePeriodIsAtLeastTwoWholeTicks(long tickMillis, long periodMillis) {
    Duration tick = Duration.ofMillis(tickMillis);
    assertThat(WaitingWrites.findPeriod(PREFIXES, tick).orElse(Duration.ZERO))
        .hasMillis(periodMillis);
    assertThat(WaitingWrites.findPeriod(List.of(), tick)).isEmpty();
  }

  private void delete(String... keys) throws IOException {
    List<Row> rows = new ArrayList<>();
    for (String key : keys) {
      rows.add(
          Row.of(
              RevisionKey.tombstone(new Revision(buffer.newest() + 1, rows.size())),
              KeyValue.tombstone(Bytes.ofUtf8(key)).encode().toArray()));
    }
    buffer.append(rows, Instant.EPOCH);
  }
}
