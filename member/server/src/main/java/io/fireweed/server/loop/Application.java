package io.fireweed.server.loop;

import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.raft.ReadState;
import io.fireweed.raft.SoftState;
import java.io.IOException;
import java.util.List;

/// What the log is for.
///
/// [#agreed] and [#led] are called by the thread of the core, and must be quick; everything else by
/// the thread that applies, in the order of the log.
public interface Application {
  /// What becomes of a committed membership change.
  enum Verdict {
    TAKEN,
    REFUSED
  }

  /// Term, vote and committed index are these from now on.
  void agreed(HardState state);

  /// Who leads, and this member's role, have changed.
  void led(SoftState state);

  /// The same, once everything that was committed before is applied.
  void stands(SoftState state);

  /// The state is now that of a snapshot from the leader.
  void install(RaftSnapshot snapshot) throws IOException;

  /// Applies neighbouring entries, none of them a membership change.
  void apply(List<Entry> entries);

  /// Looks at a membership change. {@return whether it takes effect}
  Verdict judge(Entry change);

  /// A membership change has been judged.
  ///
  /// @param members from now on
  void changed(Entry change, ConfState members);

  /// Everything up to these reads' index is applied.
  void readable(List<ReadState> reads);

  /// {@return 0 unless applying waits for the db's disk; then the number of the call that this disk
  /// has yet to answer} Any thread may ask.
  long awaitedCall();
}
