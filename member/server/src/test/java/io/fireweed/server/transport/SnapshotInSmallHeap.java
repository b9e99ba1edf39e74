package io.fireweed.server.transport;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Sends a db from one transport to another in the same small heap: `DIRECTORY MEGABYTES`.
final class SnapshotInSmallHeap {
  private SnapshotInSmallHeap() {}

  public static void main(String[] arguments) throws Exception {
    Path work = Path.of(arguments[0]);
    MadeDb db = MadeDb.make(work.resolve("db"), 10, Integer.parseInt(arguments[1]), 10);
    try (Speaker leader = Speaker.of(1, work).begin(db::open);
        Speaker behind = Speaker.of(2, work).begin()) {
      leader.meet(behind);
      long began = System.nanoTime();
      RaftSnapshot asked = new RaftSnapshot(Bytes.EMPTY, ConfState.ofVoters(List.of(1L)), 9, 2);
      leader.transport.send(List.of(new InstallSnapshot(2, 1, 5, asked)));
      Eventually.within(
          Duration.ofMinutes(5), () -> "an outcome", () -> !leader.inbox.outcomes.isEmpty());
      boolean arrived = leader.inbox.outcomes.equals(List.of(SnapshotOutcome.ARRIVED));
      System.out.printf(
          "%s in %d ms%n", arrived ? "arrived" : "failed", (System.nanoTime() - began) / 1_000_000);
    }
  }
}
