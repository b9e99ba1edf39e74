package io.fireweed.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.log.LogPosition;
import io.fireweed.raft.log.MemoryStorage;
import io.fireweed.raft.message.Ballot;
import io.fireweed.raft.message.ElectionMessage.Cause;
import io.fireweed.raft.message.ElectionMessage.VoteReply;
import io.fireweed.raft.message.ElectionMessage.VoteRequest;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.Message;
import io.fireweed.raft.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A member whose state reflects entry 6 of term 3, and whose log ends with entry 3 of term 2.
@Tag("server")
class ArrearsTest {
  private static final LogPosition APPLIED = new LogPosition(3, 6);
  private static final ConfState THREE = ConfState.ofVoters(List.of(1L, 2L, 3L));

  private final MemoryStorage storage = new MemoryStorage();
  private final List<Entry> applied = new ArrayList<>();

  @Test
  void untilTheLogHasWhatTheStateHoldsItsMemberIsNotElected() {
    Node node = start(THREE, APPLIED);
    node.campaign();
    assertThat(node.status().softState().role()).isEqualTo(RoleName.FOLLOWER);

    node.step(new Append(1, 2, 3, 2, 3, entries(3, 4, 7), 7));
    work(node);
    node.campaign();

    assertThat(node.status().softState().role()).isEqualTo(RoleName.CANDIDATE);
  }

  @Test
  void whatComesAgainIsNotAppliedAgain() {
    Node node = start(THREE, APPLIED);
    node.step(new Append(1, 2, 3, 2, 3, entries(3, 4, 5), 5));
    work(node);
    assertThat(applied).isEmpty();

    node.step(new Append(1, 2, 3, 3, 5, entries(3, 6, 8), 8));
    work(node);

    assertThat(applied).extracting(Entry::index).containsExactly(7L, 8L);
    assertThat(node.status().applied()).isEqualTo(8);
  }

  @Test
  void aVoteGoesOnlyToALogThatReachesAsFarAsTheState() {
    assertThat(isElectedBy(start(THREE, APPLIED), 3, 5)).isFalse();
    assertThat(isElectedBy(start(THREE, APPLIED), 2, 9)).isFalse();
    assertThat(isElectedBy(start(THREE, APPLIED), 3, 6)).isTrue();
  }

  @Test
  void withoutAKnownTermTheIndexDecides() {
    LogPosition unknown = new LogPosition(0, 6);
    assertThat(isElectedBy(start(THREE, unknown), 2, 5)).isFalse();
    assertThat(isElectedBy(start(THREE, unknown), 2, 6)).isTrue();
  }

  @Test
  void anOldTailInPlaceOfWhatWasAppliedIsNotTakenForIt() {
    storage.append(entries(2, 1, 9));
    Node node = start(THREE, APPLIED);
    node.campaign();
    assertThat(node.status().softState().role()).isEqualTo(RoleName.FOLLOWER);

    node.step(new Append(1, 2, 3, 2, 3, entries(3, 4, 7), 7));
    work(node);

    assertThat(applied).extracting(Entry::index).containsExactly(7L);
  }

  @Test
  void aSnapshotThatIsOlderThanTheStateIsPassedOver() {
    Node node = start(THREE, APPLIED);
    node.step(new InstallSnapshot(1, 2, 3, new RaftSnapshot(Bytes.EMPTY, THREE, 5, 3)));
    work(node);
    assertThat(node.status().lastIndex()).isEqualTo(3);

    node.step(new InstallSnapshot(1, 2, 3, new RaftSnapshot(Bytes.EMPTY, THREE, 6, 3)));
    work(node);
    assertThat(node.status().lastIndex()).isEqualTo(6);
  }

  @Test
  void itNeverGoesBackBehindTheTermOfItsState() {
    Node node = start(THREE, APPLIED);
    node.step(new Append(1, 3, 2, 2, 3, entries(2, 4, 4), 3));
    work(node);

    assertThat(node.status().lastIndex()).isEqualTo(3);
    assertThat(storage.hardState().term()).isEqualTo(3);
  }

  @Test
  void nobodyBringsAnythingBackToAMemberThatIsAlone() {
    assertThatThrownBy(() -> start(ConfState.ofVoters(List.of(1L)), APPLIED))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("damaged or lost");
  }

  private boolean isElectedBy(Node node, long lastTerm, long lastIndex) {
    node.step(new VoteRequest(Ballot.VOTE, 1, 2, 9, lastTerm, lastIndex, Cause.TIMEOUT));
    return work(node).stream()
        .filter(VoteReply.class::isInstance)
        .map(VoteReply.class::cast)
        .noneMatch(VoteReply::isRejected);
  }

  private Node start(ConfState members, LogPosition at) {
    storage.takeSnapshot(0, members, Bytes.EMPTY);
    if (storage.lastIndex() == 0) {
      storage.append(entries(2, 1, 3));
    }
    storage.store(new HardState(2, 0, 3));
    Config config = new Config(1, 10, 1, at, Limits.NONE, ReadMode.SAFE, Set.of());
    return new Node(config, storage, bound -> 0, Trace.SILENT);
  }

  private List<Message> work(Node node) {
    List<Message> sent = new ArrayList<>();
    while (node.isReady()) {
      Ready ready = node.ready();
      ready.snapshot().ifPresent(storage::install);
      storage.append(ready.entries());
      ready.hardState().ifPresent(storage::store);
      applied.addAll(ready.committedEntries());
      sent.addAll(ready.messages());
      node.advance();
    }
    return sent;
  }

  private static List<Entry> entries(long term, long from, long to) {
    List<Entry> entries = new ArrayList<>();
    for (long index = from; index <= to; index++) {
      entries.add(new Entry(term, index, EntryType.NORMAL, Bytes.ofLong(index)));
    }
    return entries;
  }
}
