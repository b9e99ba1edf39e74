package io.fireweed.raft;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.raft.log.LogPosition;
import io.fireweed.raft.log.RaftLog;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.AppendAccepted;
import io.fireweed.raft.message.LogMessage.AppendRejected;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.raft.message.LogMessage.HeartbeatReply;

/// How a member takes over a leader's log; the other end is [Replication].
///
/// An append is taken only where the logs are equal before it, so they are equal after it (thesis
/// §3.5). What is committed is never taken back: a leader that contradicts it is no leader.
final class Following {
  private final Core core;

  /// Whether an answer to a leader whose entries were passed over still waits for the disk.
  private boolean isDiskAsked;

  Following(Core core) {
    this.core = core;
  }

  /// Follows the sender. {@return false in a leader, which has nobody to follow}
  boolean follow(long leader, long term) {
    switch (core.role()) {
      case Role.Follower follower -> {
        core.election().heardOfLeader();
        follower.follow(leader);
      }
      case Role.PreCandidate _ -> core.election().becomeFollower(term, leader);
      case Role.Candidate _ -> core.election().becomeFollower(term, leader);
      case Role.Leader _ -> {
        return false;
      }
    }
    return true;
  }

  void append(Append append) {
    if (!follow(append.from(), append.term())) {
      return;
    }
    RaftLog log = core.log();
    if (append.prevIndex() < log.committed()) {
      requireCommitted(append.from(), append.prevIndex(), append.prevTerm());
      append.entries().forEach(it -> requireCommitted(append.from(), it.index(), it.term()));
      accept(append, log.committed());
    } else if (log.matches(append.prevTerm(), append.prevIndex())) {
      if (!append.entries().isEmpty() && isOverwhelmed()) {
        core.debug(
            "%x passed over %d entries from %x: %d bytes wait to be stored",
            core.id(), append.entries().size(), append.from(), log.unstableBytes());
        if (!isDiskAsked) {
          isDiskAsked = true;
          accept(append, log.committed());
        }
        return;
      }
      accept(append, log.appendAfter(append.prevIndex(), append.entries(), append.commit()));
    } else {
      refuse(append);
    }
  }

  /// Every leader has what is committed. One that has something else there was elected by members
  /// that had lost it, mostly because they were started on older copies of their directories. What
  /// was acknowledged to it as stored here would then be taken for a majority's.
  private void requireCommitted(long leader, long index, long term) {
    RaftLog log = core.log();
    if (index >= log.firstIndex() && index <= log.committed() && log.term(index) != term) {
      throw new CorruptException(
          "two histories: entry %d is committed here in term %d, and leader %x has it in term %d"
              .formatted(index, log.term(index), leader, term),
          Advice.of(
                  "some members lost what was acknowledged: were they started on older directories? Stop all members, copy their directories, and compare them with: ")
              .run("fireweed doctor DIR"));
    }
  }

  /// The disk has answered.
  void stored() {
    isDiskAsked = false;
  }

  /// {@return whether the disk is so far behind the leader that memory would run out}
  ///
  /// The leader is told what it knows; that answer waits for the disk like any other, and so tells
  /// this member too how far the disk is by then. One such answer is enough at a time: the leader
  /// sends again at each, and its messages would outrun the disk for ever.
  private boolean isOverwhelmed() {
    return core.log().unstableBytes() >= core.config().limits().maxUnstableBytes();
  }

  private void accept(Append append, long index) {
    core.send(new AppendAccepted(append.from(), core.id(), core.term(), index));
  }

  /// Tells the leader where the logs may meet: below the first entry that its term rules out.
  private void refuse(Append append) {
    RaftLog log = core.log();
    core.debug(
        "%x [logterm: %d, index: %d] rejected MsgApp [logterm: %d, index: %d] from %x",
        core.id(),
        log.term(append.prevIndex()),
        append.prevIndex(),
        append.prevTerm(),
        append.prevIndex(),
        append.from());
    long end = Math.min(append.prevIndex(), log.lastIndex());
    LogPosition hint = log.lastNotAfter(end, append.prevTerm());
    core.send(
        new AppendRejected(
            append.from(), core.id(), core.term(), append.prevIndex(), hint.index(), hint.term()));
  }

  void heartbeat(Heartbeat heartbeat) {
    if (follow(heartbeat.from(), heartbeat.term())) {
      requireAcknowledged(heartbeat.commit());
      core.log().commitTo(heartbeat.commit());
      core.send(new HeartbeatReply(heartbeat.from(), core.id(), core.term(), heartbeat.context()));
    }
  }

  /// A leader tells a member to commit only what that has acknowledged.
  private void requireAcknowledged(long commit) {
    long last = core.log().lastIndex();
    if (commit > last) {
      throw new CorruptException(
          ("this member has acknowledged entry %d, but its log ends at %d: its directory is an"
                  + " older copy, or files in it were lost")
              .formatted(commit, last),
          Advice.of("the other members have everything: ")
              .run("etcdctl member remove %x".formatted(core.id()))
              .and(", then add it again and start it with an empty directory"));
    }
  }
}
