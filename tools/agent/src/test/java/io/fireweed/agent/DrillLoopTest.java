package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class DrillLoopTest {
  private final List<String> log = new ArrayList<>();
  private boolean isClockBroken;

  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(strings = {"drill: {every: 1h}", "watch: on"})
  void aFailureBeforeTheDrillIsLoggedOnceAndSoIsItsEnd(String yaml) throws IOException {
    DrillLoop loop = loop(yaml);

    isClockBroken = true;
    runRounds(loop);
    assertThat(log)
        .singleElement()
        .asString()
        .startsWith("warning: scheduling a drill failed: ")
        .contains("the clock is broken")
        .doesNotContain("Exception");
    assertThat(loop.alarms()).isEmpty();

    isClockBroken = false;
    runRounds(loop);
    assertThat(log).hasSize(2).endsWith("scheduling a drill works again");
  }

  @Test
  void aWatchedFolderWithoutSnapshotsIsNoFailure() throws IOException {
    runRounds(loop("watch: on"));

    assertThat(log).isEmpty();
  }

  private DrillLoop loop(String yaml) throws IOException {
    LoopContext context = TestContexts.in(root, yaml, this::now, log::add);
    return new DrillLoop(context, new RepositoryLoop(context, _ -> {}), new Semaphore(1));
  }

  private Instant now() {
    if (isClockBroken) {
      throw new IllegalStateException("the clock is broken");
    }
    return Instant.parse("2026-01-01T00:00:00Z");
  }

  private static void runRounds(DrillLoop loop) {
    for (int i = 0; i < 4; i++) {
      Duration _ = loop.round();
    }
  }
}
