package io.fireweed.server.loop;

import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.raft.message.StorageMessage.StorageAppend;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Something that must stand in the log's files before anybody may count on it.
public sealed interface LogTask {
  /// Entries, the hard state, a received snapshot.
  ///
  /// @param requests for votes, which are sent when the new term is durable
  record Append(StorageAppend work, List<PeerMessage> requests) implements LogTask {
    public Append {
      requests = List.copyOf(requests);
    }
  }

  /// The member's own state is durable up to this place.
  record Snapshot(RaftSnapshot taken, CompletableFuture<Boolean> stored) implements LogTask {}

  /// Makes the commit index durable, which else waits for the next entries.
  record Force() implements LogTask {}
}
