package io.fireweed.agent.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The file `last-drill` as 0.4.0 writes it, which later releases must read.
class WatchStateGoldenTest {
  private static final Instant TAKEN = Instant.parse("2026-01-01T00:00:00Z");
  private static final WatchState STATE =
      new WatchState(
          new DrillRecord(
              "a",
              TAKEN.plusSeconds(90_000),
              Duration.ofHours(24),
              0,
              Duration.ofHours(1),
              Duration.ZERO,
              Duration.ofSeconds(2),
              Optional.of("etcd-1767312000.db: the file is empty")),
          "0 1767312001 etcd-1767312000.db",
          Optional.of(new Coverage.Mark(7, TAKEN)));

  @TempDir Path workspace;

  @Test
  void theRecordedStateIsReadAndADamagedOneIsIgnored() throws IOException {
    byte[] recorded;
    try (InputStream in = getClass().getResourceAsStream("/watch-1/last-drill")) {
      recorded = Objects.requireNonNull(in).readAllBytes();
    }
    Path file = Files.write(workspace.resolve("last-drill"), recorded);
    assertThat(WatchState.find(workspace)).contains(STATE);
    Files.write(file, Arrays.copyOf(recorded, recorded.length / 2));
    assertThat(WatchState.find(workspace)).isEmpty();
    STATE.store(workspace);
    assertThat(file).hasBinaryContent(recorded);
  }
}
