package io.fireweed.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.AppendAccepted;
import io.fireweed.raft.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class OutboxTest {
  @Test
  void appendsThatFollowEachOtherAreJoinedForEachMember() {
    assertThat(sent(append(2, 1, 5, 5), append(3, 1, 5, 6), append(2, 1, 5, 7), append(2, 1, 7, 8)))
        .containsExactly(append(2, 1, 5, 8), append(3, 1, 5, 6));
  }

  @Test
  void aGapARepetitionAndAnotherTermStayApart() {
    Message[] apart = {
      append(2, 1, 5, 6), append(2, 1, 7, 8), append(2, 1, 7, 8), append(2, 2, 8, 9)
    };
    assertThat(sent(apart)).containsExactly(apart);
  }

  @Test
  void anAcknowledgementStandsForLowerOnesOfItsTerm() {
    assertThat(sent(accepted(1, 5), accepted(1, 7), accepted(1, 6), accepted(2, 9)))
        .containsExactly(accepted(1, 7), accepted(1, 6), accepted(2, 9));
  }

  private static List<Message> sent(Message... messages) {
    Outbox outbox = new Outbox();
    List.of(messages).forEach(outbox::add);
    List<Message> sent = new ArrayList<>();
    outbox.sendTo(sent::addAll);
    return sent;
  }

  private static Append append(long to, long term, long after, long last) {
    List<Entry> entries =
        LongStream.rangeClosed(after + 1, last)
            .mapToObj(index -> new Entry(term, index, EntryType.NORMAL, Bytes.ofLong(index)))
            .toList();
    return new Append(to, 1, term, 1, after, entries, last - 1);
  }

  private static AppendAccepted accepted(long term, long index) {
    return new AppendAccepted(2, 1, term, index);
  }
}
