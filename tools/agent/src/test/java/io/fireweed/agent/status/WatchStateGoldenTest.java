package io.fireweed.agent.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.restore.folder.ClusterTraits;
import io.fireweed.restore.folder.FollowedCluster;
import io.fireweed.restore.folder.OldestKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The file `last-drill` as 0.4.0 and 0.5.0 write it, which later releases must read.
@Tag("backup")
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
          Optional.of(new Coverage.Mark(7, TAKEN)),
          Optional.empty(),
          Optional.empty());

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

  @Test
  void theFollowedClusterAndItsRivalAreRecorded() throws IOException {
    FollowedCluster rival = cluster(1, List.of());
    WatchState state =
        new WatchState(
            STATE.drill(),
            STATE.file(),
            STATE.passed(),
            Optional.of(cluster(7, List.of(new OldestKeys.Key(2, -1, 255)))),
            Optional.of(new FollowedCluster.Conflict("the revision has fallen", rival)));
    state.store(workspace);
    try (InputStream in = getClass().getResourceAsStream("/watch-2/last-drill")) {
      assertThat(workspace.resolve("last-drill"))
          .hasBinaryContent(Objects.requireNonNull(in).readAllBytes());
    }
    assertThat(WatchState.find(workspace)).contains(state);
    assertThat(state.accepted().followed()).contains(rival);
    assertThat(state.accepted().conflict()).isEmpty();
  }

  private static FollowedCluster cluster(long revision, List<OldestKeys.Key> keys) {
    return new FollowedCluster(
        new ClusterTraits(
            revision,
            Set.of("8e9e05c52164694d"),
            Set.of("m1"),
            new OldestKeys(keys, Long.MAX_VALUE)),
        TAKEN,
        Set.of("etcd-*.db"),
        Set.of("staging-*.db"));
  }
}
