package io.fireweed.testkit.members;

import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.Node;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.raft.message.StorageMessage.StorageApply;
import io.fireweed.server.log.DurableLog;
import io.fireweed.server.loop.Application;
import io.fireweed.server.loop.CoreTurns;
import io.fireweed.server.loop.LogTask;
import io.fireweed.server.loop.LogTurns;
import io.fireweed.server.loop.Loop;
import io.fireweed.server.loop.Peers;
import io.fireweed.server.loop.Proposal;
import io.fireweed.server.loop.StateTask;
import io.fireweed.server.loop.StateTurns;
import io.fireweed.server.loop.Work;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The three pieces of a member's loop, which take turns in virtual time as its threads would: the
/// core at once, the log and the state when the disk and the work allow it.
final class TurnedLoop implements Loop {
  /// When the pieces have their turns, and what ends them.
  interface Pace {
    /// Plans something of this life of the member.
    void after(long delayNanos, Turn turn);

    long logNanos();

    long stateNanos();

    /// {@return whether the work on the state gets no further, as if the db's disk had stopped}
    boolean isStateStalled();
  }

  /// A piece of work that may need the disk.
  @FunctionalInterface
  interface Turn {
    void run() throws IOException;
  }

  private final Pace pace;
  private final CoreTurns core;
  private final LogTurns log;
  private final StateTurns state;
  private final CommittedLog committed;
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private final List<Proposal> proposals = new ArrayList<>();
  private final List<LogTask> toLog = new ArrayList<>();
  private final Deque<StateTask> toState = new ArrayDeque<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private boolean isTurnPlanned;
  private boolean isWriting;
  private boolean isApplying;

  TurnedLoop(
      Pace pace,
      Node node,
      DurableLog durable,
      Peers peers,
      Application application,
      long applied,
      Duration tick,
      CommittedLog committed) {
    this.pace = pace;
    this.committed = committed;
    this.core = new CoreTurns(node, durable, peers, application, tick);
    this.log = new LogTurns(durable, peers);
    this.state =
        new StateTurns(
            application,
            (change, verdict) -> {
              ConfState now = core.decide(change, verdict);
              committed.decided(change.index(), now);
              return now;
            },
            applied);
  }

  @Override
  public boolean offer(Proposal proposal) {
    proposals.add(proposal);
    plan();
    return true;
  }

  @Override
  public <T> CompletableFuture<T> call(Function<Node, T> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    waiting.add(() -> answer.complete(question.apply(core.node())));
    plan();
    return answer;
  }

  @Override
  public void receive(PeerMessage message) {
    waiting.add(() -> core.receive(message));
    plan();
  }

  @Override
  public CompletableFuture<Boolean> takeSnapshot(long index, ConfState members, Bytes data) {
    CompletableFuture<Boolean> stored = new CompletableFuture<>();
    waiting.add(() -> core.takeSnapshot(new Work.Snapshot(index, members, data, stored)));
    plan();
    return stored;
  }

  @Override
  public CompletableFuture<Boolean> ended() {
    return ended;
  }

  void tick() {
    waiting.add(() -> core.tick(isApplying && pace.isStateStalled() ? 1 : 0));
    plan();
  }

  private void plan() {
    if (!isTurnPlanned) {
      isTurnPlanned = true;
      pace.after(0, this::turn);
    }
  }

  private void turn() {
    isTurnPlanned = false;
    for (int left = waiting.size(); left > 0; left--) {
      waiting.remove().run();
    }
    List<Proposal> offered = List.copyOf(proposals);
    proposals.clear();
    core.propose(offered);
    core.pump();
    toLog.addAll(core.takeLogTasks());
    for (@Nullable StateTask task = core.takeStateTask();
        task != null;
        task = core.takeStateTask()) {
      toState.add(task);
    }
    write();
    apply();
  }

  private void write() {
    if (isWriting || toLog.isEmpty()) {
      return;
    }
    isWriting = true;
    List<LogTask> tasks = List.copyOf(toLog);
    toLog.clear();
    pace.after(
        pace.logNanos(),
        () -> {
          log.carryOut(tasks);
          pace.after(1, () -> written(tasks));
        });
  }

  private void written(List<LogTask> tasks) {
    isWriting = false;
    tasks.forEach(core::done);
    turn();
  }

  private void apply() {
    if (isApplying || toState.isEmpty()) {
      return;
    }
    isApplying = true;
    StateTask task = toState.remove();
    pace.after(
        pace.stateNanos(),
        () -> {
          if (task instanceof StateTask.Apply(StorageApply work)) {
            committed.applied(work.entries());
          }
          state.carryOut(task);
          pace.after(1, () -> applied(task));
        });
  }

  private void applied(StateTask task) {
    isApplying = false;
    core.done(task);
    turn();
  }
}
