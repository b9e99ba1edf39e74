package io.fireweed.backup.state.run;

import io.fireweed.archive.object.EndedLeases;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.RevisionTimes;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.tick.WatchBuffer;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.fetch.watch.ChangeFeed;
import io.fireweed.backup.save.write.HistoryWriter;
import io.fireweed.backup.state.agent.AgentState;
import io.fireweed.backup.state.agent.DeletionCounter;
import io.fireweed.format.schema.KeyValueView;
import java.io.IOException;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// An attempt's access to the watch that an agent keeps open between its runs. If no agent makes
/// the run, there is no buffer, and joining does nothing.
public final class AgentWatch {
  private final RunState run;
  private final HistoryWriter writer;
  private final Optional<ChangeFeed> feed;

  /// The state of this machine's backups before this attempt saved anything.
  private final Optional<Head> firstHead;

  private AgentWatch(RunState run, Optional<Head> firstHead, Optional<ChangeFeed> feed) {
    this.run = run;
    this.writer = run.writer();
    this.firstHead = firstHead;
    this.feed = feed;
  }

  /// Has the agent watch the given member, if an agent makes this run.
  public static AgentWatch attach(RunState run, AnsweringMember member) throws IOException {
    Optional<AgentState> agentState = run.findAgentState();
    return new AgentWatch(
        run,
        run.writer().findHead(),
        agentState.isPresent() ? Optional.of(agentState.get().attach(member)) : Optional.empty());
  }

  /// {@return the revisions since the last backup, if an agent has watched the member without a
  /// break}
  public Optional<WatchBuffer> findBuffer() {
    return feed.filter(own -> run.findAgentState().orElseThrow().goesOn(own, writer.head()))
        .map(ChangeFeed::buffer);
  }

  /// {@return the observer with which an agent counts the saved deletions and dates the saved
  /// revisions}
  public HistoryWriter.Notes notes() {
    String history = writer.head().history();
    Optional<DeletionCounter> deletions = run.findAgentState().map(AgentState::deletions);
    return new HistoryWriter.Notes() {
      private final KeyValueView view = new KeyValueView();
      private final SortedMap<Long, Long> longLeases = new TreeMap<>();

      @Override
      public void take(Row row) {
        deletions.ifPresent(counted -> counted.note(history, row));
        long lease = feed.isPresent() ? row.lease(view) : 0;
        if (lease != 0) {
          feed.orElseThrow().leases().findLong(lease).ifPresent(ttl -> longLeases.put(lease, ttl));
        }
      }

      @Override
      public EndedLeases takeEndedLeases(ClusterMetadata metadata) {
        longLeases.keySet().removeIf(id -> metadata.leases().containsKey(id));
        EndedLeases ended = new EndedLeases(longLeases);
        longLeases.clear();
        return ended;
      }

      @Override
      public RevisionTimes times() {
        return new RevisionTimes(watchedTimes());
      }
    };
  }

  /// Lets the agent write ticks after the current head, and looks for mass deletions. Call this
  /// only once the watched member is known to continue the head.
  public void join(LinearizableRead now) throws IOException {
    if (feed.isPresent() && !writer.isAwaitingBase()) {
      AgentState agentState = run.findAgentState().orElseThrow();
      NavigableMap<Long, Instant> times = watchedTimes();
      firstHead.ifPresent(head -> times.put(head.revision(), head.reached()));
      times.putIfAbsent(now.revision(), now.answered());
      agentState.join(feed.get(), writer.head(), run.ticks());
      agentState.deletions().detectBursts(run.workspace(), writer.head(), times, now.answered());
    }
  }

  private NavigableMap<Long, Instant> watchedTimes() {
    NavigableMap<Long, Instant> times = run.ticks().times();
    feed.ifPresent(own -> times.putAll(own.buffer().times().times()));
    return times;
  }
}
