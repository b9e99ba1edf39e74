package io.fireweed.server.transport;

import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wire.Bytes;
import io.fireweed.net.PortUrl;
import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.wire.MessageCodec;
import io.fireweed.server.config.UrlText;
import io.fireweed.server.metrics.NetworkMetrics;
import io.fireweed.server.peer.PeerClient.Answer;
import io.fireweed.server.state.RaftImage;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends this member's state to another one, in a request of its own.
///
/// | offset | size | field | unit | meaning |
/// |---|---|---|---|---|
/// | 0 | 8 | length | bytes, u64 big-endian | of the message |
/// | 8 | length | message | `raftpb.Message` | what raft must know |
/// | | to the end | db | | the bbolt file, without a digest |
///
/// The body has no length: a db that breaks off shows as a broken stream of chunks.
///
/// Source: etcd rafthttp snapshot_sender.go and snap/message.go, 3.4.23 to 3.7.1.
final class SnapshotSender {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

  /// How long a receiver may take to answer: it may have to force gigabytes before. Whether it is
  /// there at all, its streams tell much earlier.
  static final Duration ANSWER_PATIENCE = Duration.ofMinutes(5);

  /// How long it may take nothing, while its disk is busy.
  static final Duration WRITE_PATIENCE = Duration.ofSeconds(30);

  /// At once; more would only be answers to one another.
  private static final int MAX_AT_ONCE = 4;

  private final MemberId member;
  private final UrlPicker urls;
  private final TransportContext here;
  private final PeerStatus status;
  private final Dialler dialler;
  private final RaftImages images;
  private final AtomicInteger running = new AtomicInteger();
  private final Set<Connection> open = ConcurrentHashMap.newKeySet();
  private volatile boolean ended;

  /// @param dialler patient enough for a member that forces a large db to its disk
  SnapshotSender(
      MemberId member,
      UrlPicker urls,
      TransportContext here,
      PeerStatus status,
      Dialler dialler,
      RaftImages images) {
    this.member = member;
    this.urls = urls;
    this.here = here;
    this.status = status;
    this.dialler = dialler;
    this.images = images;
  }

  /// Sends the present state in the place of the one that the core names. Does not wait; the end is
  /// told once, whatever it is.
  void send(InstallSnapshot trigger) {
    if (running.incrementAndGet() > MAX_AT_ONCE || ended) {
      running.decrementAndGet();
      tell(trigger, SnapshotOutcome.FAILED);
      return;
    }
    Thread.ofPlatform().daemon().name("to-" + member + "-snapshot").start(() -> work(trigger));
  }

  void end() {
    ended = true;
    abandon();
  }

  /// Whatever is being sent is given up: the member is gone, which a connection may not show.
  void abandon() {
    open.forEach(Connection::close);
  }

  private void tell(InstallSnapshot trigger, SnapshotOutcome outcome) {
    here.inbox().snapshotEnded(trigger, outcome);
  }

  private void work(InstallSnapshot trigger) {
    NetworkMetrics metrics = here.metrics();
    String to = member.toString();
    long began = System.nanoTime();
    metrics.snapshotSendsInflight().with(to).add(1);
    SnapshotOutcome outcome = SnapshotOutcome.FAILED;
    String url = urls.pick();
    try {
      post(url, trigger);
      outcome = SnapshotOutcome.ARRIVED;
      status.succeeded();
      metrics.snapshotSends().with(to).increment();
      metrics.snapshotSendSeconds().with(to).observeSince(began);
    } catch (IOException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("remote-peer-id", member)
          .addKeyValue("error", Words.of(e))
          .log("failed to send database snapshot");
      urls.failed(url);
      status.failed("send snapshot to", e);
      metrics.snapshotSendFailures().with(to).increment();
      metrics.peerSentFailures().with(to).increment();
      here.inbox().unreachable(member.value());
    } finally {
      metrics.snapshotSendsInflight().with(to).add(-1);
      running.decrementAndGet();
      tell(trigger, outcome);
    }
  }

  private void post(String url, InstallSnapshot trigger) throws IOException {
    PortUrl address = UrlText.parse(url);
    // First the image: to be ready may take a while, and who is called expects to hear something.
    try (RaftImage image = images.open();
        Connection connection = dial(address)) {
      connection.endWheneverItDoes();
      InstallSnapshot message =
          new InstallSnapshot(trigger.to(), trigger.from(), trigger.term(), image.raft());
      tell("sending database snapshot", image);
      connection.out().write(head(address));
      write(message, image, connection);
      Answer answer = DialledClient.read(connection.in()).answer();
      Pipeline.requireTaken(answer, url, member, here);
      tell("sent database snapshot", image);
    }
  }

  private Connection dial(PortUrl address) throws IOException {
    Connection connection = dialler.dial(address, here.options().dialTimeout());
    open.removeIf(Connection::isClosed);
    open.add(connection);
    if (ended) {
      connection.close();
      throw new IOException("no member any more");
    }
    return connection;
  }

  private void write(InstallSnapshot message, RaftImage image, Connection connection)
      throws IOException {
    ChunkedOutput out = new ChunkedOutput(connection.out());
    Bytes bytes = MessageCodec.encode(message, MessageFrames.FORM);
    out.writeLong(bytes.length());
    out.write(bytes);
    image.db().copyTo(piece -> out.write(piece.asByteBuffer()));
    out.end();
    here.metrics().peerSent().with(member.toString()).add(bytes.length() + image.db().sizeBytes());
  }

  private void tell(String text, RaftImage image) {
    LOG.atInfo()
        .addKeyValue("snapshot-index", image.raft().index())
        .addKeyValue("remote-peer-id", member)
        .addKeyValue("bytes", image.db().sizeBytes())
        .log(text);
  }

  private byte[] head(PortUrl url) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Host", url.scheme().local() ? "localhost" : url.address());
    headers.putAll(here.options().headers());
    headers.put("Content-Type", "application/octet-stream");
    headers.put("Transfer-Encoding", "chunked");
    headers.put("Connection", "close");
    return HttpText.write("POST /raft/snapshot HTTP/1.1", headers);
  }
}
