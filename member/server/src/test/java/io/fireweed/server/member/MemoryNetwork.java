package io.fireweed.server.member;

import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.Message;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.server.peer.Inbox;
import io.fireweed.server.peer.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Members of one process that hear each other at once, and nobody else.
final class MemoryNetwork {
  private final Map<Long, Inbox> inboxes = new ConcurrentHashMap<>();

  void join(long id, Inbox inbox) {
    inboxes.put(id, inbox);
  }

  void leave(long id) {
    inboxes.remove(id);
  }

  Transport of(long self) {
    return new Transport() {
      @Override
      public void send(List<Message> messages) {
        for (Message message : messages) {
          Inbox inbox = inboxes.get(message.to());
          Inbox own = inboxes.get(self);
          if (inbox == null || own == null) {
            if (own != null && message instanceof InstallSnapshot install) {
              own.snapshotEnded(install, SnapshotOutcome.FAILED);
            } else if (own != null) {
              own.unreachable(message.to());
            }
          } else if (message instanceof PeerMessage peer) {
            inbox.receive(peer);
          }
        }
      }

      @Override
      public void put(long member, List<String> peerUrls) {}

      @Override
      public void remove(long member) {}

      @Override
      public void replaceAll(Map<Long, List<String>> members) {}

      @Override
      public Optional<Duration> activeFor(long member) {
        return inboxes.containsKey(member) ? Optional.of(Duration.ofMinutes(1)) : Optional.empty();
      }
    };
  }
}
