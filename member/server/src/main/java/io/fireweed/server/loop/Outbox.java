package io.fireweed.server.loop;

import io.fireweed.format.raftlog.Entry;
import io.fireweed.raft.log.EntrySizes;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.AppendAccepted;
import io.fireweed.raft.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Messages that leave together. Two in a row to the same member become one where that says the
/// same: each costs both sides a system call, and the receiver a wake-up.
final class Outbox {
  /// Longer appends gain nothing by being joined.
  private static final long MAX_JOINED_BYTES = 256 << 10;

  private final List<Message> messages = new ArrayList<>();

  void add(Message message) {
    int before = messages.size() - 1;
    while (before >= 0 && messages.get(before).to() != message.to()) {
      before--;
    }
    Message both = before < 0 ? null : join(messages.get(before), message);
    if (both == null) {
      messages.add(message);
    } else {
      messages.set(before, both);
    }
  }

  private static @Nullable Message join(Message first, Message second) {
    if (first instanceof AppendAccepted one && second instanceof AppendAccepted next) {
      return one.term() == next.term() && one.index() <= next.index() ? next : null;
    }
    if (first instanceof Append one
        && second instanceof Append next
        && one.term() == next.term()
        && one.prevIndex() + one.entries().size() == next.prevIndex()
        && EntrySizes.data(one.entries()) + EntrySizes.data(next.entries()) <= MAX_JOINED_BYTES) {
      List<Entry> entries = new ArrayList<>(one.entries());
      entries.addAll(next.entries());
      return new Append(
          one.to(),
          one.from(),
          one.term(),
          one.prevTerm(),
          one.prevIndex(),
          entries,
          next.commit());
    }
    return null;
  }

  void sendTo(Peers peers) {
    if (!messages.isEmpty()) {
      peers.send(messages);
    }
  }
}
