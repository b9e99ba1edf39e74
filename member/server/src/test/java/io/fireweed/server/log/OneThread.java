package io.fireweed.server.log;

import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.Ready;
import io.fireweed.raft.message.StorageMessage.StorageAppend;
import java.io.IOException;
import java.util.List;

/// Writes a log and remembers what was written, one after the other, as a member that is alone
/// does.
final class OneThread {
  private OneThread() {}

  static void append(DurableLog log, Ready ready) throws IOException {
    StorageAppend work =
        new StorageAppend(1, ready.hardState(), ready.entries(), ready.snapshot(), List.of());
    log.write(List.of(work));
    log.remember(work);
  }

  /// @param index of an entry that the log has
  static void takeSnapshot(DurableLog log, long index, ConfState members) throws IOException {
    if (index > log.snapshot().map(RaftSnapshot::index).orElse(0L)) {
      RaftSnapshot taken = new RaftSnapshot(Bytes.ofUtf8("{}"), members, index, log.term(index));
      log.writeSnapshot(taken);
      log.rememberSnapshot(taken);
    }
  }
}
