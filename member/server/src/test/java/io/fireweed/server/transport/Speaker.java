package io.fireweed.server.transport;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberId;
import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.HttpRoutes;
import io.fireweed.net.port.PortOptions.SocketReuse;
import io.fireweed.server.config.UrlText;
import io.fireweed.server.metrics.Metrics;
import io.fireweed.server.peer.Inbox;
import io.fireweed.server.state.RaftImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// One side of a conversation: a transport and its port, without a member behind them.
final class Speaker implements AutoCloseable {
  static final ClusterId CLUSTER = new ClusterId(0x976f595b5f92714L);
  static final EtcdVersion VERSION = new EtcdVersion(3, 7, 1);

  final long id;
  final String url;
  final int port;
  final RecordedInbox inbox = new RecordedInbox();
  final Metrics metrics = Metrics.basic();
  final Set<Long> removed = ConcurrentHashMap.newKeySet();
  final PeerTransport transport;
  private final PeerPort doors;

  private Speaker(long id, ClusterId cluster, String scheme, PeerTls tls, Path work, Duration read)
      throws IOException {
    this(FreePorts.one(), id, cluster, scheme, tls, work, read);
  }

  private Speaker(
      int port, long id, ClusterId cluster, String scheme, PeerTls tls, Path work, Duration read)
      throws IOException {
    this.id = id;
    this.port = port;
    this.url = scheme + "://127.0.0.1:" + port;
    InstantSource clock = Instant::now;
    TransportOptions options =
        new TransportOptions(
            new MemberId(id),
            cluster,
            List.of(url),
            VERSION,
            read,
            read,
            Duration.ofSeconds(2),
            64 << 20,
            16 << 20);
    transport =
        new PeerTransport(
            options,
            tls,
            new DialledClient(tls),
            new ReceivedDbs(new LocalDisk(), MemberDir.of(work.resolve("m" + id)), metrics.disk()),
            metrics.network(),
            clock);
    doors = PeerPort.bind(List.of(UrlText.parse(url)), SocketReuse.NONE, tls, read, read, clock);
  }

  static Speaker of(long id, Path work) throws IOException {
    return new Speaker(id, CLUSTER, "http", PeerSettings.plain(), work, Duration.ofSeconds(5));
  }

  static Speaker impatient(long id, Path work) throws IOException {
    return new Speaker(id, CLUSTER, "http", PeerSettings.plain(), work, Duration.ofMillis(900));
  }

  static Speaker secure(long id, Path work, PeerTls tls) throws IOException {
    return new Speaker(id, CLUSTER, "https", tls, work, Duration.ofSeconds(5));
  }

  static Speaker inCluster(long id, ClusterId cluster, Path work) throws IOException {
    return new Speaker(id, cluster, "http", PeerSettings.plain(), work, Duration.ofSeconds(5));
  }

  /// {@return one whose URL others know already}
  static Speaker at(int port, long id, ClusterId cluster, Path work) throws IOException {
    return new Speaker(
        port, id, cluster, "http", PeerSettings.plain(), work, Duration.ofSeconds(5));
  }

  /// Answers others, and calls those it is told of.
  Speaker begin(RaftImages images) throws IOException {
    return begin(inbox, images, routes());
  }

  Speaker begin(Inbox told, RaftImages images, HttpRoutes others) throws IOException {
    transport.begin(told, images, removed::contains);
    doors.serve(transport, others);
    return this;
  }

  Speaker begin() throws IOException {
    return begin(Speaker::nothing);
  }

  private static RaftImage nothing() throws IOException {
    throw new IOException("there is no state to send");
  }

  private static HttpRoutes routes() {
    return (head, reply) -> {
      String text =
          switch (head.path()) {
            case "/raft/probing" -> "{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}\n";
            case "/echo" -> String.join(",", head.parameters("text"));
            default -> "";
          };
      if (text.isEmpty()) {
        reply.send(HttpAnswer.notFound());
        return HttpBody.ignored();
      }
      return HttpBody.whole(
          1000,
          reply,
          HttpAnswer.error(413, "too large"),
          body ->
              reply.send(
                  HttpAnswer.of(
                      200, HttpAnswer.PLAIN, text + new String(body, StandardCharsets.UTF_8))));
    };
  }

  void meet(Speaker other) {
    transport.put(other.id, List.of(other.url));
  }

  @Override
  public void close() {
    doors.close();
    transport.close();
  }
}
