package io.fireweed.server.transport;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.schema.ListedCluster;
import io.fireweed.format.schema.PeerHash;
import io.fireweed.format.wire.Bytes;
import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.HttpHead;
import io.fireweed.net.http.HttpReply;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.server.cluster.PeerBodies;
import io.fireweed.server.config.BadSettingException;
import io.fireweed.server.config.UrlText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What a peer sends: requests to the peer port, answers to ours, and the frames of both streams.
public final class PeerHttpFuzzTarget implements FuzzTarget {
  private static final int MAX_MESSAGE_BYTES = 64 << 20;
  private static final Duration NO_LIMIT = Duration.ofDays(1);

  private final Watchdog watchdog = new Watchdog();

  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    Stream.of(
            """
            POST /raft HTTP/1.1
            X-Server-Version: 3.5.30
            X-Min-Cluster-Version: 3.0.0
            X-PeerURLs: http://127.0.0.1:2380,https://[::1]:2380,unix://m1:2380
            Expect: 100-continue
            Content-Length: 2

            abGET /members/hashkv?a=b%20c&d HTTP/1.1
            Transfer-Encoding: chunked
            Connection: close

            2;x=y
            {}
            0
            Trailer: z

            """,
            """
            HTTP/1.1 100 Continue

            HTTP/1.1 200 OK
            X-Etcd-Cluster-ID: cdf818194e3a8c32

            [{"id":1,"peerURLs":["http://127.0.0.1:2380"],"isLearner":true,"name":"m1"}]\
            """,
            """
            HTTP/1.0 200 OK

            {"header":{"revision":9},"hash":4000000000,"compact_revision":-1}\
            """,
            "{\"etcdserver\":\"3.7.0-rc.1\",\"etcdcluster\":\"3.6.0\"}")
        .forEach(text -> seeds.add(text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8)));
    seeds.add(new byte[] {0x0a, 4, 0x10, 7, 0x18, 9});
    for (StreamKind kind : StreamKind.values()) {
      seeds.add(framesOf(kind));
    }
    return seeds;
  }

  @Override
  public List<Reader> readers() {
    return List.of(
        this::readRequests,
        input -> {
          var answer = DialledClient.read(new ByteArrayInputStream(input)).answer();
          ListedCluster.of(
              answer.headers().getOrDefault("x-etcd-cluster-id", ""), answer.body(), "peer");
        },
        input ->
            PeerHash.read(
                DialledClient.read(new ByteArrayInputStream(input)).answer().body(), "peer"),
        PeerBodies::readVersion,
        PeerBodies::readLeaseMessage,
        input -> readFrames(StreamKind.APPENDS, input),
        input -> readFrames(StreamKind.MESSAGES, input));
  }

  @Override
  public boolean isRefusal(Exception failure) {
    return failure instanceof IOException || failure instanceof BadSettingException;
  }

  private void readRequests(byte[] input) throws IOException {
    try (Connection connection = new Connection(socketOf(input), watchdog, NO_LIMIT, NO_LIMIT)) {
      while (connection.in().available() > 0) {
        HttpText head = HttpText.read(connection.in()).orElseThrow(EOFException::new);
        PeerExchange exchange = PeerExchange.of(head, connection, () -> Instant.EPOCH);
        Gate.version(head, "x-server-version");
        Gate.version(head, "x-min-cluster-version");
        RoutedReply.answer(exchange, PeerHttpFuzzTarget::answer, "");
        if (head.header("x-peerurls").isPresent()) {
          UrlText.list(head.header("x-peerurls").get());
        }
      }
    }
  }

  private static HttpBody answer(HttpHead head, HttpReply reply) {
    reply.send(HttpAnswer.error(404, head.path()));
    return HttpBody.ignored();
  }

  /// It is never connected.
  private static Socket socketOf(byte[] input) {
    return new Socket() {
      @Override
      public InputStream getInputStream() {
        return new ByteArrayInputStream(input);
      }

      @Override
      public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
      }
    };
  }

  private static void readFrames(StreamKind kind, byte[] input) throws IOException {
    Frames frames = Frames.of(kind, 1, 2, MAX_MESSAGE_BYTES);
    for (InputStream in = new ByteArrayInputStream(input); in.available() > 0; ) {
      frames.read(in);
    }
  }

  private static byte[] framesOf(StreamKind kind) throws IOException {
    Frames frames = Frames.of(kind, 1, 2, MAX_MESSAGE_BYTES);
    ByteArrayOutputStream chunks = new ByteArrayOutputStream();
    ChunkedOutput out = new ChunkedOutput(chunks);
    frames.writeHeartbeat(out);
    for (long index = 5; index < 7; index++) {
      Entry entry = new Entry(3, index + 1, EntryType.NORMAL, Bytes.ofUtf8("put"));
      frames.write(new Append(2, 1, 3, 3, index, List.of(entry), index), out);
    }
    out.end();
    return new ChunkedInput(new ByteArrayInputStream(chunks.toByteArray())).readAllBytes();
  }
}
