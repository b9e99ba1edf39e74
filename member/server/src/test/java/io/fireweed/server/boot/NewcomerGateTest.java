package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.Ballot;
import io.fireweed.raft.message.ElectionMessage.VoteRequest;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.AppendAccepted;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.server.peer.Inbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Member 3 holds three entries of the founding; the cluster may or may not know it from before.
@Tag("server")
class NewcomerGateTest {
  private static final long FOUNDED = 3;

  private final List<PeerMessage> letIn = new ArrayList<>();
  private final List<Long> asked = new CopyOnWriteArrayList<>();
  private final List<RefusedException> ended = new CopyOnWriteArrayList<>();
  private volatile boolean isKnown;
  private boolean leads;
  private final NewcomerGate gate =
      new NewcomerGate(new Member(), FOUNDED, this::ask, () -> leads, (_, why) -> ended.add(why));

  private void ask(long sender) {
    asked.add(sender);
    if (isKnown) {
      throw new RefusedException("known", "come anew");
    }
  }

  private static VoteRequest candidate(long lastIndex) {
    return new VoteRequest(Ballot.VOTE, 3, 1, 7, 6, lastIndex, VoteRequest.Cause.TIMEOUT);
  }

  private static Append entriesBehind(long index) {
    return new Append(3, 1, 7, 6, index, List.of(), index);
  }

  private static InstallSnapshot snapshot() {
    return new InstallSnapshot(
        3, 1, 7, new RaftSnapshot(Bytes.EMPTY, ConfState.ofVoters(List.of(1L, 2L, 3L)), 90, 6));
  }

  private void awaitLetIn(PeerMessage message) {
    Eventually.within(
        Duration.ofMinutes(2),
        () -> message + " is let in",
        () -> {
          gate.receive(message);
          return letIn.contains(message);
        });
  }

  @Test
  void whatTellsOfTheFoundingAloneIsLetIn() {
    gate.receive(candidate(FOUNDED));
    gate.receive(entriesBehind(FOUNDED));
    assertThat(letIn).hasSize(2);
    assertThat(asked).isEmpty();
  }

  @Test
  void whatTellsOfMoreWaitsForAnAnswer() {
    gate.receive(candidate(FOUNDED + 1));
    assertThat(letIn).isEmpty();
    awaitLetIn(candidate(FOUNDED + 1));
    assertThat(asked).containsExactly(1L);
  }

  @Test
  void whoIsKnownFromBeforeEnds() {
    isKnown = true;
    gate.receive(snapshot());
    Eventually.within(Duration.ofMinutes(2), () -> "the end", () -> !ended.isEmpty());
    gate.receive(entriesBehind(FOUNDED + 1));
    gate.receive(candidate(FOUNDED + 1));
    assertThat(letIn).isEmpty();
    assertThat(asked).hasSize(1);
  }

  /// Raft would take a restored directory for an older copy, and advise to empty it.
  @Test
  void aHeartbeatThatCommitsMoreThanTheFoundingWaitsForAnAnswer() {
    isKnown = true;
    Heartbeat ofTheFounding = new Heartbeat(3, 1, 7, FOUNDED, Bytes.EMPTY);
    gate.receive(ofTheFounding);
    gate.receive(new Heartbeat(3, 1, 7, FOUNDED + 1, Bytes.EMPTY));
    assertThat(letIn).containsExactly(ofTheFounding);
    Eventually.within(Duration.ofMinutes(2), () -> "the end", () -> !ended.isEmpty());
  }

  /// By then the cluster knows it, and another one may campaign.
  @Test
  void whoLedTheNewClusterIsNotAskedAbout() {
    isKnown = true;
    leads = true;
    gate.receive(new AppendAccepted(3, 1, 2, FOUNDED + 1));
    gate.receive(candidate(FOUNDED + 9));
    assertThat(letIn).hasSize(2);
    assertThat(asked).isEmpty();
  }

  @Test
  void anAnswerToALifeBeforeDoesNotCount() {
    isKnown = true;
    gate.receive(new AppendAccepted(3, 1, 2, FOUNDED + 1));
    gate.receive(candidate(FOUNDED + 9));
    assertThat(letIn).hasSize(1);
  }

  private final class Member implements Inbox {
    @Override
    public void receive(PeerMessage message) {
      letIn.add(message);
    }

    @Override
    public void receive(InstallSnapshot message) {
      letIn.add(message);
    }

    @Override
    public void unreachable(long other) {}

    @Override
    public void snapshotEnded(InstallSnapshot message, SnapshotOutcome outcome) {}

    @Override
    public void removed(long teller) {}

    @Override
    public void claimedBy(ClusterId cluster) {}
  }
}
