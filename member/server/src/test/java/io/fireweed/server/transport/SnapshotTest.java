package io.fireweed.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// States that leaders send, whole and otherwise.
@Tag("server")
class SnapshotTest {
  private static final Duration SOON = Duration.ofMinutes(1);

  /// What the core asks for; the state that is sent is a later one.
  private static final InstallSnapshot TRIGGER =
      new InstallSnapshot(
          2, 1, 5, new RaftSnapshot(Bytes.EMPTY, ConfState.ofVoters(List.of(1L)), 9, 2));

  @TempDir Path work;

  private Path received(long index) {
    return work.resolve("m2/member/snap/%016x.snap.db".formatted(index));
  }

  private List<Path> leftBehind() throws IOException {
    Path folder = work.resolve("m2/member/snap");
    if (!Files.exists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  private static void awaitOutcome(Speaker leader, SnapshotOutcome expected) {
    Eventually.within(SOON, () -> "an outcome", () -> !leader.inbox.outcomes.isEmpty());
    assertThat(leader.inbox.outcomes).containsExactly(expected);
  }

  @Test
  void thePresentStateArrivesWhole() throws Exception {
    MadeDb db = MadeDb.make(work.resolve("db"), 10, 3, 10);
    try (Speaker leader = Speaker.of(1, work).begin(db::open);
        Speaker behind = Speaker.of(2, work).begin()) {
      leader.meet(behind);
      leader.transport.send(List.of(TRIGGER));
      awaitOutcome(leader, SnapshotOutcome.ARRIVED);
      assertThat(behind.inbox.snapshots).hasSize(1);
      InstallSnapshot message = behind.inbox.snapshots.getFirst();
      assertThat(message.term()).isEqualTo(5);
      assertThat(message.snapshot().index()).isEqualTo(10);
      assertThat(leftBehind()).containsExactly(received(10));
      try (var there = new MadeDb(received(10), 10).open()) {
        assertThat(there.db().sizeBytes()).isEqualTo(Files.size(received(10)));
      }
      // The same again: the one that is there may be named by the log already.
      // Whoever has answered is free for the next one of the same term.
      for (int i = 0; i < 5; i++) {
        leader.inbox.outcomes.clear();
        leader.transport.send(List.of(TRIGGER));
        awaitOutcome(leader, SnapshotOutcome.ARRIVED);
      }
      assertThat(leftBehind()).containsExactly(received(10));
    }
  }

  /// A member would not start on it.
  @ParameterizedTest
  @ValueSource(longs = {9, 11})
  void aStateOfAnotherPlaceThanItsSnapshotIsRefused(long reflected) throws Exception {
    MadeDb db = MadeDb.make(work.resolve("db"), 10, 1, reflected);
    try (Speaker leader = Speaker.of(1, work).begin(db::open);
        Speaker behind = Speaker.of(2, work).begin()) {
      leader.meet(behind);
      leader.transport.send(List.of(TRIGGER));
      awaitOutcome(leader, SnapshotOutcome.FAILED);
      assertThat(behind.inbox.snapshots).isEmpty();
      assertThat(leftBehind()).isEmpty();
    }
  }

  @Test
  void aTransferThatBreaksOffLeavesNothing() throws Exception {
    MadeDb db = MadeDb.make(work.resolve("db"), 10, 64, 10);
    int entry = FreePorts.one();
    try (Speaker leader = Speaker.of(1, work).begin(db::open);
        Speaker behind = Speaker.of(2, work).begin();
        Forwarder between = new Forwarder(entry, behind.port)) {
      leader.transport.put(2, List.of("http://127.0.0.1:" + entry));
      between.standStillAfter(4 << 20);
      leader.transport.send(List.of(TRIGGER));
      Eventually.within(
          SOON,
          () -> "a transfer",
          () -> !leftBehind().isEmpty() || !leader.inbox.outcomes.isEmpty());
      between.cut();
      awaitOutcome(leader, SnapshotOutcome.FAILED);
      Eventually.within(SOON, () -> "no files left", () -> leftBehind().isEmpty());
      assertThat(behind.inbox.snapshots).isEmpty();
    }
  }

  @Test
  void everyTriggerEndsOnceWhoeverIsNotThere() throws Exception {
    try (Speaker leader = Speaker.of(1, work).begin()) {
      leader.transport.send(List.of(TRIGGER));
      awaitOutcome(leader, SnapshotOutcome.FAILED);
      leader.inbox.outcomes.clear();
      leader.transport.put(2, List.of("http://127.0.0.1:" + FreePorts.one()));
      leader.transport.send(List.of(TRIGGER));
      awaitOutcome(leader, SnapshotOutcome.FAILED);
    }
  }
}
