package io.fireweed.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.server.peer.PeerClient;
import io.fireweed.server.peer.PeerClient.Answer;
import io.fireweed.server.peer.PeerClient.Question;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Questions to a member that answers whatever a test lets it.
@Tag("server")
class DialledClientTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final PeerClient client = new DialledClient(PeerSettings.plain());

  /// Answers one request after another, each with the next text.
  private record Scripted(ServerSocket socket, BlockingQueue<String> heard)
      implements AutoCloseable {
    static Scripted answering(String... answers) throws IOException {
      Scripted member =
          new Scripted(
              new ServerSocket(0, 50, java.net.InetAddress.getLoopbackAddress()),
              new LinkedBlockingQueue<>());
      Thread.ofPlatform().daemon().start(() -> member.answer(List.of(answers)));
      return member;
    }

    private void answer(List<String> answers) {
      int next = 0;
      while (next < answers.size()) {
        try (Socket caller = socket.accept()) {
          while (next < answers.size()) {
            var head = HttpText.read(caller.getInputStream());
            if (head.isEmpty()) {
              break;
            }
            int length = head.get().contentLength().orElse(0L).intValue();
            String body =
                new String(caller.getInputStream().readNBytes(length), StandardCharsets.UTF_8);
            heard.add(head.get().first() + "|" + body);
            String answer = answers.get(next++);
            caller.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
            if (answer.contains("close")) {
              break;
            }
          }
          if (answers.getLast().isEmpty()) {
            var _ = caller.getInputStream().read();
          }
        } catch (IOException e) {
          return;
        }
      }
    }

    String url() {
      return "http://127.0.0.1:" + socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  void answersAreReadWhateverTheirLengthIsToldBy() throws Exception {
    try (Scripted member =
        Scripted.answering(
            "HTTP/1.1 200 OK\r\nContent-Length: 5\r\nX-Etcd-Cluster-ID: c14\r\n\r\nhello",
            "HTTP/1.1 404 Not Found\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n2;x\r\nde\r\n"
                + "0\r\nT: u\r\n\r\n",
            "HTTP/1.1 204 No Content\r\n\r\n",
            "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nconnection: close\r\n\r\nto the end")) {
      Answer first = client.ask(Question.get(member.url(), "/version"), LONG);
      assertThat(first.headers()).containsEntry("x-etcd-cluster-id", "c14");
      assertThat(first.body()).asString().isEqualTo("hello");
      Answer second = client.ask(Question.get(member.url(), "/none"), LONG);
      assertThat(second.status()).isEqualTo(404);
      assertThat(second.body()).asString().isEqualTo("abcde");
      byte[] question = "{\"revision\":2}".getBytes(StandardCharsets.UTF_8);
      Answer third =
          client.ask(
              new Question("GET", member.url(), "/members/hashkv", Map.of(), question), LONG);
      assertThat(third.status()).isEqualTo(204);
      Answer fourth = client.ask(Question.get(member.url(), "/"), LONG);
      assertThat(fourth.body()).asString().isEqualTo("to the end");
      assertThat(member.heard())
          .containsExactly(
              "GET /version HTTP/1.1|",
              "GET /none HTTP/1.1|",
              "GET /members/hashkv HTTP/1.1|{\"revision\":2}",
              "GET / HTTP/1.1|");
    }
  }

  @Test
  void aMemberThatAcceptsAndNeverAnswersIsGivenUp() throws Exception {
    try (Scripted member = Scripted.answering("")) {
      assertThatThrownBy(
              () -> client.ask(Question.get(member.url(), "/version"), Duration.ofMillis(300)))
          .isInstanceOf(SocketTimeoutException.class)
          .hasMessage("i/o timeout");
    }
  }

  @Test
  void anAnswerThatBreaksOffIsNone() throws Exception {
    try (Scripted member =
        Scripted.answering(
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nx: close\r\n\r\n9\r\nab")) {
      assertThatThrownBy(() -> client.ask(Question.get(member.url(), "/members"), LONG))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void aMemberThatIsNotThereIsToldInWordsOfOperators() throws Exception {
    int port = FreePorts.one();
    assertThatThrownBy(() -> client.ask(Question.get("http://127.0.0.1:" + port, "/"), LONG))
        .hasMessage("dial tcp 127.0.0.1:" + port + ": connect: connection refused");
  }
}
