package io.fireweed.backup.prove;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.backup.fetch.snapshot.SnapshotTurn;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class ScanBudgetTest {
  private static final List<Long> MEMBERS = List.of(-7L, 2L, 3L);
  private static final long DB_BYTES = 1_000_000_000;

  @TempDir Path folder;
  private ObjectStore store;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  @BeforeEach
  void open() throws IOException {
    store = Stores.open("file:" + folder, Map.of());
  }

  @AfterEach
  void close() throws IOException {
    store.close();
  }

  private ScanBudget budget(String owner, int shareCount) {
    return new ScanBudget(store, "prod", owner, shareCount, () -> now);
  }

  private Optional<Long> scan(String owner, int shareCount, long millis) throws IOException {
    return budget(owner, shareCount)
        .spend(
            MEMBERS,
            DB_BYTES,
            member -> {
              now = now.plusMillis(millis);
              return Optional.of(member);
            });
  }

  @ParameterizedTest
  @CsvSource({"300, 1", "300, 2", "7000, 1"})
  void threeAgentsTogetherTakeATenThousandthOfEachMembersTime(long millis, int shareCount)
      throws IOException {
    Duration rest = Duration.ofMillis(millis * 10_000 * shareCount);
    Map<Long, Instant> last = new HashMap<>();
    List<Long> order = new ArrayList<>();
    for (Instant end = now.plus(rest.multipliedBy(3));
        now.isBefore(end);
        now = now.plus(rest.dividedBy(50))) {
      for (String owner : List.of("a", "b", "c")) {
        scan(owner, shareCount, millis)
            .ifPresent(member -> {
              assertThat(last.getOrDefault(member, Instant.EPOCH).plus(rest)).isBefore(now);
              last.put(member, now);
              order.add(member);
            });
      }
    }
    assertThat(order).containsExactly(-7L, 2L, 3L, -7L, 2L, 3L, -7L, 2L, 3L);
    assertThat(store.list("prod/turns/")).hasSize(3);
  }

  @Test
  void nobodyScansDuringASnapshot() throws IOException {
    try (SnapshotTurn turn = new SnapshotTurn(store, "prod", "b", DB_BYTES, () -> now)) {
      turn.await();
      assertThat(scan("a", 1, 300)).isEmpty();
    }
    assertThat(scan("a", 1, 300)).isPresent();
  }

  @Test
  void aScanThatHasNotEndedIsChargedToo() throws IOException {
    assertThatThrownBy(() ->
            budget("a", 1)
                .spend(
                    MEMBERS,
                    DB_BYTES,
                    _ -> {
                      throw new IllegalStateException("killed");
                    }))
        .hasMessage("killed");
    now = now.plus(Duration.ofMinutes(10));
    assertThat(scan("b", 1, 300)).isEmpty();
    now = now.plus(Duration.ofHours(2));
    assertThat(scan("b", 1, 300)).contains(2L);
  }

  @Test
  void aClockThatWasFarAheadDoesNotStopTheScans() throws IOException {
    assertThat(scan("a", 1, 300)).isPresent();
    now = now.minus(Duration.ofDays(365));
    assertThat(scan("b", 1, 300)).isPresent();
    assertThat(scan("c", 1, 300)).isEmpty();
  }
}
