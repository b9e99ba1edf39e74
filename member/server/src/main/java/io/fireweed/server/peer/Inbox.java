package io.fireweed.server.peer;

import io.fireweed.format.schema.ClusterId;
import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.PeerMessage;

/// What the transport tells its member. Called by any thread; returns at once.
public interface Inbox {
  /// A message has come. One that finds too much waiting is dropped, for raft sends again.
  void receive(PeerMessage message);

  /// A snapshot has come, and its db stands as `<index>.snap.db` beside the member's own, durable.
  void receive(InstallSnapshot message);

  /// The last message to `member` did not get through.
  void unreachable(long member);

  /// The snapshot that was sent for `message` has arrived, or has not. Told exactly once for each
  /// that the core asked for, perhaps after the core has asked for the next.
  void snapshotEnded(InstallSnapshot message, SnapshotOutcome outcome);

  /// Another member says that this one was removed from the cluster for good.
  void removed(long teller);

  /// A member of `cluster`, another one, takes this member for one of its own.
  void claimedBy(ClusterId cluster);
}
