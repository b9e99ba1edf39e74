package io.fireweed.server.loop;

import io.fireweed.raft.message.Message;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.server.log.DurableLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Writes the log, and sends what others may hear only then. Without a thread; called by one.
public final class LogTurns {
  private final long self;
  private final DurableLog log;
  private final Peers peers;

  public LogTurns(DurableLog log, Peers peers) {
    this.self = log.metadata().nodeId();
    this.log = log;
    this.peers = peers;
  }

  /// Carries out tasks in order; neighbouring appends share one synchronization.
  public void carryOut(List<LogTask> tasks) throws IOException {
    List<LogTask.Append> appends = new ArrayList<>();
    for (LogTask task : tasks) {
      switch (task) {
        case LogTask.Append append -> appends.add(append);
        case LogTask.Force _ -> {
          write(appends);
          appends.clear();
          log.force();
        }
        case LogTask.Snapshot snapshot -> {
          write(appends);
          appends.clear();
          log.writeSnapshot(snapshot.taken());
        }
      }
    }
    write(appends);
  }

  private void write(List<LogTask.Append> appends) throws IOException {
    if (appends.isEmpty()) {
      return;
    }
    log.write(appends.stream().map(LogTask.Append::work).toList());
    Outbox promises = new Outbox();
    for (LogTask.Append append : appends) {
      append.requests().forEach(promises::add);
      for (Message response : append.work().responses()) {
        if (response instanceof PeerMessage promise && promise.to() != self) {
          promises.add(promise);
        }
      }
    }
    promises.sendTo(peers);
  }
}
