package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.DrillRecord;
import io.fireweed.agent.status.WatchState;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.restore.folder.ClusterTraits;
import io.fireweed.restore.folder.FollowedCluster;
import io.fireweed.settings.AgentSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `fireweed accept` and the watcher write the same file. The drills here compare each snapshot
/// with the followed cluster, and then fail because they find no etcd program.
@Tag("backup")
class WatchedDrillsTest {
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private boolean acceptsDuringDrill;
  private LoopContext context;
  private WatchedDrills drills;

  @TempDir Path root;

  @BeforeEach
  void watchAClusterWhoseRevisionHasFallen() throws Exception {
    context = TestContexts.in(root, "watch: on", () -> now, this::onLogLine);
    FailureTracker recording = new FailureTracker(context.log(), "recording a drill");
    drills = new WatchedDrills(context, new Semaphore(1), recording, () -> false);
    addSnapshot();
    assertThat(look()).isTrue();

    FollowedCluster wiped = state().followed().orElseThrow();
    ClusterTraits traits = wiped.traits();
    FollowedCluster before =
        new FollowedCluster(
            new ClusterTraits(
                traits.revision() + 1000, traits.memberIds(), traits.memberNames(), traits.keys()),
            wiped.time().minus(Duration.ofDays(1)),
            wiped.own(),
            wiped.foreign());
    Duration none = Duration.ZERO;
    DrillRecord passed =
        new DrillRecord("a", now, Duration.ofDays(1), 1, none, none, none, Optional.empty());
    new WatchState(
            passed,
            state().file(),
            Optional.empty(),
            Optional.of(before),
            Optional.of(new FollowedCluster.Conflict("the revision has fallen", wiped)))
        .store(context.workspace());
    addSnapshot();
  }

  @Test
  void theConflictStaysUntilItIsAccepted() throws Exception {
    assertThat(look()).isTrue();

    assertThat(state().drill().time()).isEqualTo(now);
    assertThat(state().conflict()).isPresent();
  }

  @Test
  void anAcceptanceDuringADrillIsKeptAndTheDrillIsRepeated() throws Exception {
    acceptsDuringDrill = true;
    boolean _ = look();

    assertAcceptedAndDrilledOnceMore();
  }

  @Test
  void anAcceptanceIsKeptAfterAResultThatCouldNotBeStored() throws Exception {
    Path obstacle = Files.createDirectories(context.workspace().resolve("last-drill.part/full"));
    assertThat(look()).isTrue();
    assertThat(look()).as("a drill whose result is not stored is not repeated").isFalse();
    Files.delete(obstacle);
    accept();

    assertAcceptedAndDrilledOnceMore();
  }

  private void assertAcceptedAndDrilledOnceMore() throws Exception {
    assertThat(state().conflict()).isEmpty();
    assertThat(look()).isTrue();
    assertThat(state().drill().time()).isEqualTo(now);
    assertThat(state().conflict()).isEmpty();
    assertThat(look()).isFalse();
  }

  private void addSnapshot() throws IOException {
    Path file = root.resolve("backups/etcd-" + now.getEpochSecond() + ".db");
    Files.write(file, Fixtures.bytes("v34-snapshot.db"));
    Files.setLastModifiedTime(file, FileTime.from(now));
    now = now.plus(Duration.ofMinutes(10));
  }

  private boolean look() throws Exception {
    AgentSettings settings = context.settings().agent();
    return drills.look(settings.watch().orElseThrow(), settings.drill().orElseThrow());
  }

  private void onLogLine(String line) {
    if (acceptsDuringDrill && line.contains("the newest snapshot")) {
      acceptsDuringDrill = false;
      accept();
    }
  }

  /// Does what `fireweed accept --confirm` does.
  private void accept() {
    try {
      state().accepted().store(context.workspace());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private WatchState state() {
    return WatchState.find(context.workspace()).orElseThrow();
  }
}
