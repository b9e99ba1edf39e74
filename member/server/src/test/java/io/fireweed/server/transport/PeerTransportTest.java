package io.fireweed.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.TcpRelay;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.AppendAccepted;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.raft.message.Message;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.server.transport.Forwarder.Mode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Two transports that speak to each other over loopback.
@Tag("server")
@Tag("gate")
@Isolated
class PeerTransportTest {
  private static final Duration SOON = Duration.ofMinutes(1);

  @TempDir Path work;

  private static Append append(long to, long index, int bytes) {
    Entry entry = new Entry(2, index, EntryType.NORMAL, Bytes.of(new byte[bytes]));
    return new Append(to, 1, 2, index == 1 ? 0 : 2, index - 1, List.of(entry), index - 1);
  }

  private static Heartbeat beat(long to, long from) {
    return new Heartbeat(to, from, 2, 0, Bytes.EMPTY);
  }

  private static void untilBothSpeak(Speaker one, Speaker other) {
    Eventually.within(
        SOON,
        () -> "streams between both",
        () -> {
          one.transport.send(List.of(beat(other.id, one.id)));
          other.transport.send(List.of(beat(one.id, other.id)));
          return one.transport.activeFor(other.id).isPresent()
              && other.transport.activeFor(one.id).isPresent()
              && !one.inbox.messages.isEmpty()
              && !other.inbox.messages.isEmpty();
        });
  }

  @Test
  void messagesArriveInOrderOnceThereAreStreams() throws Exception {
    try (Speaker one = Speaker.of(1, work).begin();
        Speaker two = Speaker.of(2, work).begin()) {
      one.meet(two);
      two.meet(one);
      Peer there = one.transport.peer(2).orElseThrow();
      Eventually.within(SOON, () -> "both streams", there::hasStreams);
      List<Message> sent = new ArrayList<>();
      for (int index = 1; index <= 3000; index++) {
        sent.add(append(2, index, index % 500 == 0 ? 200_000 : 20));
      }
      one.transport.send(sent);
      Eventually.within(
          SOON, () -> two.inbox.messages.size() + " came", () -> two.inbox.messages.size() == 3000);
      assertThat(two.inbox.messages).isEqualTo(sent);
      assertThat(one.inbox.unreachable).hasValue(0);
      assertThat(new String(one.metrics.page().text(), java.nio.charset.StandardCharsets.UTF_8))
          .contains("etcd_network_active_peers{Local=\"1\",Remote=\"2\"} 1")
          .contains("etcd_network_peer_sent_bytes_total{To=\"2\"}");
    }
  }

  @Test
  void aMemberThatIsNotKnownYetIsAnsweredThroughThePipeline() throws Exception {
    try (Speaker leader = Speaker.of(1, work).begin();
        Speaker behind = Speaker.of(2, work).begin()) {
      leader.meet(behind);
      Eventually.within(
          SOON,
          () -> "a heartbeat and its answer",
          () -> {
            leader.transport.send(List.of(beat(2, 1)));
            behind.transport.send(List.of(new AppendAccepted(1, 2, 2, 7)));
            return behind.inbox.messages.contains((PeerMessage) beat(2, 1))
                && leader.inbox.messages.contains(new AppendAccepted(1, 2, 2, 7));
          });
      assertThat(behind.transport.peer(1)).isEmpty();
    }
  }

  @Test
  void whoWasRemovedIsToldAndNobodyElse() throws Exception {
    try (Speaker one = Speaker.of(1, work).begin();
        Speaker two = Speaker.of(2, work).begin()) {
      one.meet(two);
      two.meet(one);
      untilBothSpeak(one, two);
      one.transport.remove(2);
      Eventually.within(SOON, () -> "told", () -> two.inbox.removals.get() > 0);
      assertThat(one.inbox.removals).hasValue(0);
      assertThat(one.transport.activeFor(2)).isEmpty();
    }
  }

  @Test
  void theSameMembersAnewAreNotDisturbed() throws Exception {
    try (Speaker one = Speaker.of(1, work).begin();
        Speaker two = Speaker.of(2, work).begin()) {
      one.meet(two);
      two.meet(one);
      untilBothSpeak(one, two);
      Peer before = one.transport.peer(2).orElseThrow();
      one.transport.replaceAll(Map.of(1L, List.of(one.url), 2L, List.of(two.url)));
      assertThat(one.transport.peer(2)).containsSame(before);
      one.transport.replaceAll(Map.of(1L, List.of(one.url)));
      assertThat(one.transport.peer(2)).isEmpty();
      one.transport.replaceAll(Map.of(2L, List.of(two.url)));
      two.inbox.messages.clear();
      untilBothSpeak(one, two);
      assertThat(two.inbox.removals).hasValue(0);
    }
  }

  @Test
  void cutConnectionsComeBack() throws Exception {
    int entry = FreePorts.one();
    try (Speaker one = Speaker.of(1, work).begin();
        Speaker two = Speaker.of(2, work).begin();
        Forwarder between = new Forwarder(entry, two.port)) {
      one.transport.put(2, List.of("http://127.0.0.1:" + entry));
      two.meet(one);
      for (int round = 0; round < 5; round++) {
        untilBothSpeak(one, two);
        between.cut();
        one.inbox.messages.clear();
        two.inbox.messages.clear();
      }
      untilBothSpeak(one, two);
    }
  }

  /// A pod comes back at another address, while a request to its old one has not yet failed.
  @Test
  void aLateFailureDoesNotLeaveAConnectedMemberInactive() throws Exception {
    try (Speaker one = Speaker.of(1, work).begin();
        Speaker two = Speaker.of(2, work).begin();
        ServerSocket old = new ServerSocket(FreePorts.one(), 0, InetAddress.getLoopbackAddress())) {
      one.transport.put(2, List.of("http://127.0.0.1:" + old.getLocalPort()));
      one.transport.send(List.of(beat(2, 1)));
      try (Socket _ = acceptPost(old)) {
        one.meet(two);
        two.meet(one);
        Eventually.within(SOON, () -> "streams", one.transport.peer(2).orElseThrow()::hasStreams);
        Eventually.within(SOON, () -> "streams", two.transport.peer(1).orElseThrow()::hasStreams);
        untilBothSpeak(one, two);
      }
      Eventually.within(SOON, () -> "the failure", () -> one.inbox.unreachable.get() > 0);
      Eventually.within(SOON, () -> "active", () -> one.transport.activeFor(2).isPresent());
    }
  }

  /// {@return the connection of the first POST} All others are closed, and so is the port.
  private static Socket acceptPost(ServerSocket port) throws IOException {
    try (port) {
      port.setSoTimeout((int) SOON.toMillis());
      while (true) {
        Socket caller = port.accept();
        if (caller.getInputStream().read() == 'P') {
          return caller;
        }
        caller.close();
      }
    }
  }

  /// The reader's side is that of etcd since 3.5, which holds a dead connection for minutes: only
  /// the way from the first member to the second loses bytes.
  @Test
  void aStreamThatNobodyAnswersIsGivenUpForThePipeline() throws Exception {
    int entry = FreePorts.one();
    try (Speaker one = Speaker.impatient(1, work).begin();
        Speaker two = Speaker.of(2, work).begin();
        Forwarder between = new Forwarder(entry, one.port)) {
      two.transport.put(1, List.of("http://127.0.0.1:" + entry));
      one.meet(two);
      untilBothSpeak(one, two);
      between.become(Mode.SWALLOW);
      two.inbox.messages.clear();
      Eventually.within(
          SOON,
          () -> "heartbeats by another way",
          () -> {
            one.transport.send(List.of(beat(2, 1)));
            return !two.inbox.messages.isEmpty();
          });
    }
  }

  /// The first member's dials are taken and never answered, while the second's get through.
  @Test
  @Tag("release")
  void aMemberThatCannotBeDialledKeepsTheStreamsThatItOpened() throws Exception {
    AtomicInteger opened = new AtomicInteger();
    TcpRelay.Tap counting =
        new TcpRelay.Tap() {
          @Override
          public byte[] toServer(byte[] piece) {
            opened.addAndGet(
                new String(piece, StandardCharsets.ISO_8859_1).startsWith("GET /raft/stream")
                    ? 1
                    : 0);
            return piece;
          }

          @Override
          public byte[] toCaller(byte[] piece) {
            return piece;
          }
        };
    int entry = FreePorts.one();
    try (Speaker one = Speaker.impatient(1, work).begin();
        Speaker two = Speaker.of(2, work).begin();
        TcpRelay _ = new TcpRelay(entry, one.port, () -> counting);
        ServerSocket mute =
            new ServerSocket(FreePorts.one(), 0, InetAddress.getLoopbackAddress())) {
      one.transport.put(2, List.of("http://127.0.0.1:" + mute.getLocalPort()));
      two.transport.put(1, List.of("http://127.0.0.1:" + entry));
      List<Socket> dials = new ArrayList<>();
      try {
        mute.setSoTimeout((int) SOON.toMillis());
        while (dials.size() < 20) {
          dials.add(mute.accept());
        }
      } finally {
        for (Socket dial : dials) {
          dial.close();
        }
      }
      // Two, and room for a busy machine. Each dial that timed out used to cost both.
      assertThat(opened.get()).isBetween(2, 6);
    }
  }

  @Test
  void aMemberThatReadsNothingIsNoticedAndHoldsNobodyUp() throws Exception {
    int entry = FreePorts.one();
    try (Speaker one = Speaker.impatient(1, work).begin();
        Speaker two = Speaker.impatient(2, work).begin();
        Forwarder between = new Forwarder(entry, one.port)) {
      two.transport.put(1, List.of("http://127.0.0.1:" + entry));
      one.meet(two);
      Peer there = one.transport.peer(2).orElseThrow();
      Eventually.within(SOON, () -> "both streams", there::hasStreams);
      between.become(Mode.STAND_STILL);
      long longest = 0;
      for (int index = 1; index <= 100; index++) {
        // Made before the clock runs: it may take a collection.
        List<Message> large = List.of(append(2, index, 1 << 20));
        long began = System.nanoTime();
        one.transport.send(large);
        longest = Math.max(longest, System.nanoTime() - began);
      }
      assertThat(Duration.ofNanos(longest)).isLessThan(Duration.ofMillis(500));
      Eventually.within(SOON, () -> "told", () -> one.inbox.unreachable.get() > 0);
      between.become(Mode.PASS);
      untilBothSpeak(one, two);
    }
  }
}
