package io.fireweed.server.transport;

import io.fireweed.format.schema.ClusterId;
import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.server.peer.Inbox;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Keeps what a transport tells.
final class RecordedInbox implements Inbox {
  final List<PeerMessage> messages = new CopyOnWriteArrayList<>();
  final List<InstallSnapshot> snapshots = new CopyOnWriteArrayList<>();
  final List<SnapshotOutcome> outcomes = new CopyOnWriteArrayList<>();
  final AtomicInteger unreachable = new AtomicInteger();
  final AtomicInteger removals = new AtomicInteger();

  @Override
  public void receive(PeerMessage message) {
    messages.add(message);
  }

  @Override
  public void receive(InstallSnapshot message) {
    snapshots.add(message);
  }

  @Override
  public void unreachable(long member) {
    unreachable.incrementAndGet();
  }

  @Override
  public void snapshotEnded(InstallSnapshot message, SnapshotOutcome outcome) {
    outcomes.add(outcome);
  }

  @Override
  public void claimedBy(ClusterId cluster) {}

  @Override
  public void removed(long teller) {
    removals.incrementAndGet();
  }
}
