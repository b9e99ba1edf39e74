package io.fireweed.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.raft.wire.MessageCodec;
import io.fireweed.raft.wire.WireRelease;
import io.fireweed.server.peer.PeerClient.Answer;
import io.fireweed.server.peer.PeerClient.Question;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who is let in at the peer port, and what the others are told, in texts that callers compare.
@Tag("server")
class PeerPortGateTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final PeerMessage BEAT = new Heartbeat(1, 2, 3, 0, Bytes.EMPTY);

  @TempDir Path work;
  private final DialledClient client = new DialledClient(PeerSettings.plain());
  private Speaker member;
  private Map<String, String> headers;

  @BeforeEach
  void begin() throws IOException {
    member = Speaker.of(1, work).begin();
    headers = new HashMap<>();
    headers.put("X-Server-From", "2");
    headers.put("X-Server-Version", "3.5.30");
    headers.put("X-Min-Cluster-Version", "3.0.0");
    headers.put("X-Etcd-Cluster-ID", Speaker.CLUSTER.toString());
    headers.put("X-Raft-To", "1");
  }

  @AfterEach
  void end() {
    member.close();
  }

  private String ask(String method, String path, byte[] body) throws IOException {
    Answer answer = client.ask(new Question(method, member.url, path, headers, body), LIMIT);
    return answer.status() + " " + new String(answer.body(), StandardCharsets.UTF_8);
  }

  private String post(PeerMessage message) throws IOException {
    return ask("POST", "/raft", MessageCodec.encode(message, WireRelease.V3_4).toArray());
  }

  @Test
  void messagesOfTheOwnClusterAreTaken() throws Exception {
    assertThat(post(BEAT)).isEqualTo("204 ");
    assertThat(member.inbox.messages).containsExactly(BEAT);
    headers.put("X-Server-Version", "3.9.0-fw.1");
    assertThat(post(BEAT)).isEqualTo("204 ");
  }

  @Test
  void otherReleasesAndClustersAreRefusedInThisOrder() throws Exception {
    headers.put("X-Etcd-Cluster-ID", "0" + Speaker.CLUSTER);
    assertThat(post(BEAT)).isEqualTo("412 cluster ID mismatch\n");
    headers.remove("X-Etcd-Cluster-ID");
    assertThat(post(BEAT)).isEqualTo("412 cluster ID mismatch\n");
    headers.put("X-Min-Cluster-Version", "3.8.0");
    assertThat(post(BEAT)).isEqualTo("412 incompatible version\n");
    headers.put("X-Min-Cluster-Version", "3.0.0");
    headers.put("X-Server-Version", "latest");
    assertThat(post(BEAT)).isEqualTo("412 incompatible version\n");
    headers.remove("X-Server-Version");
    assertThat(ask("GET", "/raft/stream/message/2", new byte[0]))
        .isEqualTo("412 incompatible version\n");
    assertThat(member.inbox.messages).isEmpty();
  }

  @Test
  void everyAnswerOfAStreamSaysTheVersion() throws Exception {
    for (String path : new String[] {"/raft/stream/message/2", "/raft/stream/none/2"}) {
      Answer answer =
          client.ask(new Question("GET", member.url, path, headers, new byte[0]), LIMIT);
      assertThat(answer.status()).isEqualTo(404);
      assertThat(answer.headers())
          .containsEntry("x-server-version", "3.7.1")
          .containsEntry("x-etcd-cluster-id", Speaker.CLUSTER.toString());
    }
  }

  @Test
  void streamsAreForMembersAlone() throws Exception {
    byte[] none = new byte[0];
    assertThat(ask("GET", "/raft/stream/none/2", none)).isEqualTo("404 invalid path\n");
    assertThat(ask("GET", "/raft/stream/message/2/3", none)).isEqualTo("404 invalid from\n");
    assertThat(ask("GET", "/raft/stream/message/x", none)).isEqualTo("404 invalid from\n");
    assertThat(ask("GET", "/raft/stream/msgapp/2", none)).isEqualTo("404 error sender not found\n");
    assertThat(ask("POST", "/raft/stream/msgapp/2", none)).isEqualTo("405 Method Not Allowed\n");
    member.transport.put(2, java.util.List.of("http://127.0.0.1:1"));
    headers.put("X-Raft-To", "3");
    assertThat(ask("GET", "/raft/stream/msgapp/2", none)).isEqualTo("412 to field mismatch\n");
    member.removed.add(4L);
    assertThat(ask("GET", "/raft/stream/msgapp/4", none)).isEqualTo("410 removed member\n");
  }

  @Test
  void messagesThatNobodyHereMayHearAreRefused() throws Exception {
    assertThat(ask("GET", "/raft", new byte[0])).isEqualTo("405 Method Not Allowed\n");
    assertThat(ask("POST", "/raft", new byte[] {1, 2, 3}))
        .isEqualTo("400 error unmarshalling raft message\n");
    assertThat(post(new Heartbeat(9, 2, 3, 0, Bytes.EMPTY)))
        .isEqualTo("500 error processing raft message\n");
    member.transport.remove(2);
    assertThat(post(BEAT)).isEqualTo("500 error processing raft message\n");
    assertThat(ask("POST", "/raft/snapshot", new byte[] {0, 0}))
        .startsWith("400 failed to decode raft message (");
    byte[] beat = MessageCodec.encode(BEAT, WireRelease.V3_4).toArray();
    byte[] framed = new byte[8 + beat.length];
    framed[7] = (byte) beat.length;
    System.arraycopy(beat, 0, framed, 8, beat.length);
    assertThat(ask("POST", "/raft/snapshot", framed)).isEqualTo("400 wrong raft message type\n");
    assertThat(member.inbox.messages).isEmpty();
  }

  @Test
  void otherRoutesGetTheirRequests() throws Exception {
    assertThat(ask("POST", "/echo?text=a%20b", "!".getBytes(StandardCharsets.UTF_8)))
        .isEqualTo("200 a b!");
    assertThat(ask("GET", "/raft/", new byte[0])).isEqualTo("404 404 page not found\n");
    assertThat(ask("POST", "/echo?text=a", new byte[1001])).isEqualTo("413 too large\n");
    assertThat(ask("GET", "/echo?text=b", new byte[0])).isEqualTo("200 b");
  }

  @Test
  void aMemberOfAnotherClusterIsNeverATransportsPeer() throws Exception {
    try (Speaker stranger = Speaker.inCluster(2, new ClusterId(5), work).begin()) {
      member.meet(stranger);
      stranger.meet(member);
      for (int i = 0; i < 20; i++) {
        stranger.transport.send(java.util.List.of(BEAT));
      }
      Eventually.within(LIMIT, () -> "refused", () -> stranger.inbox.unreachable.get() > 0);
      assertThat(member.inbox.messages).isEmpty();
      assertThat(stranger.inbox.removals).hasValue(0);
    }
  }

  @Test
  void whatIsNoHttpIsToldSo() throws Exception {
    try (Socket socket = new Socket("127.0.0.1", member.port)) {
      socket.getOutputStream().write("HELLO\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
          .startsWith("HTTP/1.1 400 Bad Request\r\n");
    }
  }
}
