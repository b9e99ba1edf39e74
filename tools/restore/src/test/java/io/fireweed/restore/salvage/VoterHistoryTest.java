package io.fireweed.restore.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.salvage.Survivor.KnownVoters;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Who voted when, from the changes that a log holds.
@Tag("restore")
class VoterHistoryTest {
  private static final KnownVoters START = new KnownVoters(LogPosition.START, ConfState.EMPTY);
  private static final ConfState FOUNDERS = ConfState.ofVoters(List.of(1L, 2L, 3L));

  private static Entry change(long term, long index, long request, ConfChangeType type, long id) {
    Bytes data = new ConfChange(request, type, id, Bytes.EMPTY).encode(Dialect.EXPLICIT_ZEROS);
    return new Entry(term, index, EntryType.CONF_CHANGE, data);
  }

  private static List<Entry> founding(Entry... later) {
    List<Entry> all = new ArrayList<>();
    for (long id = 1; id <= 3; id++) {
      all.add(change(1, id, 0, ConfChangeType.ADD_NODE, id));
    }
    all.addAll(List.of(later));
    return all;
  }

  @Test
  void foundersVoteTogetherFromTheFirstEntryOn() {
    VoterHistory voters = VoterHistory.of(START, founding(), _ -> Long.MAX_VALUE);
    for (long index : new long[] {1, 2, 3, 4, 100}) {
      assertThat(voters.around(index)).as("entry %d", index).containsExactly(FOUNDERS);
    }
    assertThat(voters.forced()).isEmpty();
  }

  @Test
  void aChangeOnItsWayLeavesTwoElectorates() {
    Entry removal = change(2, 7, 55, ConfChangeType.REMOVE_NODE, 1);
    VoterHistory voters = VoterHistory.of(START, founding(removal), _ -> 10);
    ConfState after = ConfState.ofVoters(List.of(2L, 3L));
    assertThat(voters.around(6)).containsExactly(FOUNDERS);
    assertThat(voters.around(9)).containsExactly(after, FOUNDERS);
    assertThat(voters.around(10)).containsExactly(after);
  }

  /// The others may have gone on at once, though this member never heard of a leader.
  @Test
  void aMemberForcedBeforeAnyElectionLeftTheOthersBehind() {
    VoterHistory voters =
        VoterHistory.of(
            START,
            founding(
                change(1, 4, 0, ConfChangeType.REMOVE_NODE, 2),
                change(1, 5, 0, ConfChangeType.REMOVE_NODE, 3)),
            _ -> Long.MAX_VALUE);
    assertThat(voters.last()).isEqualTo(ConfState.ofVoters(List.of(1L)));
    assertThat(voters.forced())
        .extracting(forced -> forced.entry().index(), VoterHistory.Forced::before)
        .containsExactly(tuple(4L, FOUNDERS));
  }

  @Test
  void whoWasRemovedJustBeforeAForcedClusterDoesNotCountAmongThoseLeftBehind() {
    VoterHistory voters =
        VoterHistory.of(
            START,
            founding(
                change(2, 9, 55, ConfChangeType.REMOVE_NODE, 3),
                change(2, 10, 0, ConfChangeType.REMOVE_NODE, 2)),
            _ -> Long.MAX_VALUE);
    assertThat(voters.forced())
        .extracting(VoterHistory.Forced::before)
        .containsExactly(ConfState.ofVoters(List.of(1L, 2L)));
  }
}
