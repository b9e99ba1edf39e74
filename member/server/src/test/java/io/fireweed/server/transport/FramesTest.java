package io.fireweed.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.raft.message.PeerMessage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Frames against the bytes of real members, and against each other.
@Tag("server")
class FramesTest {
  private static final int MAX = 1 << 20;
  private static final long LEADER = 0xfde4ae46d0bcbe18L;
  private static final long FOLLOWER = 0xb3f5afb95b239d06L;

  /// What a leader of 3.4.23 sent first: a heartbeat, a whole append with one empty entry, and the
  /// commit index alone.
  private static final String OF_3_4 =
      "00"
          + "020000000000000036"
          + "0803"
          + "1086ef9a86cbd5bff358"
          + "1883b5ecc6ddfbd6e613"
          + "200328013002"
          + "3a06080010031803"
          + "40024a0a12080a02280010001800"
          + "50005800"
          + "0100000000000000000000000000000005";

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }

  private static List<PeerMessage> read(Frames frames, byte[] bytes) throws IOException {
    ByteArrayInputStream in = new ByteArrayInputStream(bytes);
    List<PeerMessage> messages = new ArrayList<>();
    while (in.available() > 0) {
      frames.read(in).message().ifPresent(messages::add);
    }
    return messages;
  }

  /// {@return what a stream with these messages is, without its chunks}
  private static byte[] written(Frames frames, List<PeerMessage> messages) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ChunkedOutput out = new ChunkedOutput(bytes);
    for (PeerMessage message : messages) {
      var _ = frames.write(message, out);
    }
    out.end();
    return new ChunkedInput(new ByteArrayInputStream(bytes.toByteArray())).readAllBytes();
  }

  @Test
  void theFirstFramesOfARealLeaderAreReadAndWrittenAgain() throws Exception {
    List<PeerMessage> messages = read(new AppendFrames(1, 2, MAX), bytes(OF_3_4));
    assertThat(messages).hasSize(2);
    Append first = (Append) messages.get(0);
    assertThat(first.entries()).containsExactly(new Entry(3, 3, EntryType.NORMAL, Bytes.EMPTY));
    assertThat(first.prevIndex()).isEqualTo(2);
    assertThat(first.prevTerm()).isEqualTo(1);
    assertThat(messages.get(1)).isEqualTo(new Append(2, 1, 3, 3, 3, List.of(), 5));
    Append second = new Append(first.to(), first.from(), 3, 3, 3, List.of(), 5);
    String again =
        HexFormat.of()
            .formatHex(
                written(new AppendFrames(first.from(), first.to(), MAX), List.of(first, second)));
    assertThat("00" + again).isEqualTo(OF_3_4);
  }

  @Test
  void theFirstFramesOf37AreRead() throws Exception {
    String hex =
        "02000000000000002408"
            + "0310fcf785fda486dafe3718b4e88295acc9f59575200228013002"
            + "3a04100218034002"
            + "0100000000000000000000000000000007";
    List<PeerMessage> messages = read(new AppendFrames(1, 2, MAX), bytes(hex));
    assertThat(((Append) messages.get(0)).entries())
        .containsExactly(new Entry(2, 3, EntryType.NORMAL, Bytes.EMPTY));
    assertThat(messages.get(1)).isEqualTo(new Append(2, 1, 2, 2, 3, List.of(), 7));
  }

  @Test
  void heartbeatsOfConnectionsAreKnownInEveryForm() throws Exception {
    for (String hex :
        List.of(
            "000000000000001e08081000180020002800300040004a0a12080a0228001000180050005800",
            "00000000000000140808100018002000280030004000500058006800",
            "00000000000000020808")) {
      assertThat(read(new MessageFrames(MAX), bytes(hex))).as(hex).isEmpty();
    }
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    ChunkedOutput out = new ChunkedOutput(sent);
    new MessageFrames(MAX).writeHeartbeat(out);
    out.end();
    assertThat(new ChunkedInput(new ByteArrayInputStream(sent.toByteArray())).readAllBytes())
        .isEqualTo(
            bytes("000000000000001e08081000180020002800300040004a0a12080a0228001000180050005800"));
    PeerMessage real = new Heartbeat(2, 1, 3, 0, Bytes.EMPTY);
    assertThat(read(new MessageFrames(MAX), written(new MessageFrames(MAX), List.of(real))))
        .containsExactly(real);
  }

  @Test
  void whateverALeaderAppendsArrivesOnBothStreams() {
    SeededRandom.check(
        100,
        random -> {
          List<PeerMessage> messages = appends(random);
          Frames out = new AppendFrames(LEADER, FOLLOWER, MAX);
          Frames in = new AppendFrames(LEADER, FOLLOWER, MAX);
          assertThat(read(in, written(out, messages))).isEqualTo(messages);
          assertThat(read(new MessageFrames(MAX), written(new MessageFrames(MAX), messages)))
              .isEqualTo(messages);
        });
  }

  /// Appends as they follow each other, with new terms, steps back and gaps.
  private static List<PeerMessage> appends(Random random) {
    List<PeerMessage> messages = new ArrayList<>();
    long term = 1;
    long index = 0;
    long indexTerm = 0;
    for (int i = 0; i < 20; i++) {
      if (random.nextInt(6) == 0) {
        term += 1 + random.nextInt(3);
      }
      if (random.nextInt(8) == 0) {
        index = random.nextInt(50);
        indexTerm = index == 0 ? 0 : 1;
      }
      List<Entry> entries = new ArrayList<>();
      for (int count = random.nextInt(4); count > 0; count--) {
        byte[] data = new byte[random.nextInt(5) == 0 ? 70_000 : random.nextInt(300)];
        random.nextBytes(data);
        entries.add(new Entry(term, index + 1 + entries.size(), EntryType.NORMAL, Bytes.of(data)));
      }
      messages.add(
          new Append(FOLLOWER, LEADER, term, indexTerm, index, entries, random.nextInt(100)));
      if (!entries.isEmpty()) {
        index += entries.size();
        indexTerm = term;
      }
    }
    return messages;
  }

  @Test
  void whatIsNoFrameIsRefused() {
    assertThatThrownBy(() -> read(new AppendFrames(1, 2, MAX), bytes("05")))
        .isInstanceOf(CorruptException.class)
        .hasMessage("failed to parse type 5 in msgappv2 stream");
    assertThatThrownBy(() -> read(new AppendFrames(1, 2, MAX), bytes("01ffffffffffffffff")))
        .isInstanceOf(CorruptException.class);
    assertThatThrownBy(() -> read(new MessageFrames(MAX), bytes("0000000000100001")))
        .isInstanceOf(CorruptException.class)
        .hasMessageContaining("expected at most 1048576");
    assertThatThrownBy(() -> read(new MessageFrames(MAX), bytes("00000000000000050808")))
        .isInstanceOf(EOFException.class);
  }

  @Test
  void aStreamThatIsCutAnywhereEndsAndIsNeverMisread() throws Exception {
    byte[] whole = bytes(OF_3_4);
    List<PeerMessage> all = read(new AppendFrames(1, 2, MAX), whole);
    for (int length = 0; length < whole.length; length++) {
      List<PeerMessage> seen = new ArrayList<>();
      ByteArrayInputStream in = new ByteArrayInputStream(whole, 0, length);
      Frames frames = new AppendFrames(1, 2, MAX);
      assertThatThrownBy(
              () -> {
                while (true) {
                  frames.read(in).message().ifPresent(seen::add);
                }
              })
          .as("cut at %d", length)
          .isInstanceOf(EOFException.class);
      assertThat(seen).isEqualTo(all.subList(0, seen.size()));
    }
  }
}
