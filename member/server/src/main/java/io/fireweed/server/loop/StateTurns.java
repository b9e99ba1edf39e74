package io.fireweed.server.loop;

import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.raft.ReadState;
import io.fireweed.raft.SoftState;
import io.fireweed.raft.message.StorageMessage.StorageApply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Brings committed entries to the state. Without a thread; called by one.
public final class StateTurns {
  /// The core, which must take note of a membership change before anybody is told of it.
  @FunctionalInterface
  public interface Core {
    /// {@return the members from now on}
    ConfState decide(Entry change, Application.Verdict verdict);
  }

  private final Application application;
  private final Core core;
  private final List<ReadState> reads = new ArrayList<>();
  private long applied;

  /// @param applied index up to which the state reflects the log already
  public StateTurns(Application application, Core core, long applied) {
    this.application = application;
    this.core = core;
    this.applied = applied;
  }

  /// Carries out one task.
  public void carryOut(StateTask task) throws IOException {
    switch (task) {
      case StateTask.Apply(StorageApply work) -> {
        apply(work.entries());
        applied = Math.max(applied, work.entries().getLast().index());
      }
      case StateTask.Install(RaftSnapshot snapshot) -> {
        application.install(snapshot);
        applied = Math.max(applied, snapshot.index());
      }
      case StateTask.Read(List<ReadState> states) -> reads.addAll(states);
      case StateTask.Lead(SoftState standing) -> application.stands(standing);
    }
    if (!reads.isEmpty()) {
      answerReads();
    }
  }

  private void answerReads() {
    List<ReadState> readable = reads.stream().filter(read -> read.index() <= applied).toList();
    if (!readable.isEmpty()) {
      reads.removeAll(readable);
      application.readable(readable);
    }
  }

  private void apply(List<Entry> committed) {
    int from = 0;
    for (int at = 0; at < committed.size(); at++) {
      if (committed.get(at).type() != EntryType.NORMAL) {
        applyNormal(committed.subList(from, at));
        Entry change = committed.get(at);
        application.changed(change, core.decide(change, application.judge(change)));
        from = at + 1;
      }
    }
    applyNormal(committed.subList(from, committed.size()));
  }

  private void applyNormal(List<Entry> entries) {
    if (!entries.isEmpty()) {
      application.apply(entries);
    }
  }
}
