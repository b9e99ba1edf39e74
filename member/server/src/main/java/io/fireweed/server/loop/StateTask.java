package io.fireweed.server.loop;

import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.raft.ReadState;
import io.fireweed.raft.SoftState;
import io.fireweed.raft.message.StorageMessage.StorageApply;
import java.util.List;

/// Something for the state, in the order of the log.
public sealed interface StateTask {
  /// Committed entries.
  record Apply(StorageApply work) implements StateTask {}

  /// A snapshot from the leader, which stands in the log's files.
  record Install(RaftSnapshot snapshot) implements StateTask {}

  /// Reads that may be answered once their index is applied.
  record Read(List<ReadState> states) implements StateTask {}

  /// From here on this member leads, or does not.
  record Lead(SoftState standing) implements StateTask {}
}
