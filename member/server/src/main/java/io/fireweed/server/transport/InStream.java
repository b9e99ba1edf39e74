package io.fireweed.server.transport;

import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberId;
import io.fireweed.net.PortUrl;
import io.fireweed.net.metrics.Counter;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.server.config.UrlText;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// A stream that this member opens at another one and reads, again and again as long as that is a
/// member.
///
/// The version in an answer counts before its status, as in etcd. That this member was removed for
/// good is believed only if the answer comes from its own cluster and says a version: what stands
/// between members may answer 410 too.
final class InStream {
  /// What an [InStream] tells the member that it reads from.
  interface Listener {
    void heard(PeerMessage message);

    /// The stream has shown that it is alive, which it does every few seconds.
    void pulsed();

    /// Nothing came for so long that the network, or the other member, must be standing still.
    void silent();

    /// There is no connection, not for the first time perhaps.
    void notReached();
  }

  private static final Logger LOG = LoggerFactory.getLogger(InStream.class);

  /// Between two attempts.
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int MAX_REFUSAL_BYTES = 4096;
  private static final int BUFFER_BYTES = 64 << 10;

  private final StreamKind kind;
  private final MemberId member;
  private final UrlPicker urls;
  private final TransportContext here;
  private final PeerStatus status;
  private final Listener listener;
  private final Counter receivedBytes;
  private final Counter beatBytes;
  private final Thread reader;
  private volatile @Nullable Connection connection;
  private volatile boolean ended;

  /// Whether a stream was read since the last time that dialling took too long. On its own thread.
  private boolean wasReached;

  InStream(
      StreamKind kind,
      MemberId member,
      UrlPicker urls,
      TransportContext here,
      PeerStatus status,
      Listener listener) {
    this.kind = kind;
    this.member = member;
    this.urls = urls;
    this.here = here;
    this.status = status;
    this.listener = listener;
    this.receivedBytes = here.metrics().peerReceived().with(member.toString());
    this.beatBytes = here.metrics().peerReceived().with("0");
    this.reader =
        Thread.ofPlatform().daemon().name("of-" + member + "-" + kind.path()).unstarted(this::run);
  }

  void start() {
    reader.start();
  }

  void end() {
    ended = true;
    Connection open = connection;
    if (open != null) {
      open.close();
    }
    LockSupport.unpark(reader);
  }

  private void run() {
    while (!ended) {
      long began = System.nanoTime();
      readOnce();
      long left = PAUSE_NANOS - (System.nanoTime() - began);
      if (left > 0 && !ended) {
        LockSupport.parkNanos(this, left);
      }
    }
  }

  private void readOnce() {
    String url = urls.pick();
    InputStream body;
    try {
      body = open(url);
    } catch (IOException | RuntimeException e) {
      close();
      urls.failed(url);
      if (!ended) {
        status.failed("dial " + kind.label() + " of", e);
        listener.notReached();
        // Only the first says anything new: a member that cannot be dialled may still dial out.
        if (e instanceof SocketTimeoutException && wasReached) {
          wasReached = false;
          listener.silent();
        }
      }
      return;
    }
    wasReached = true;
    try {
      tell(LOG.atInfo(), "established TCP streaming connection with remote peer");
      receive(body);
    } catch (IOException | RuntimeException e) {
      lost(e);
    } finally {
      close();
    }
  }

  private void close() {
    Connection open = connection;
    connection = null;
    if (open != null) {
      open.close();
    }
  }

  private void lost(Exception why) {
    if (ended) {
      return;
    }
    tell(
        LOG.atWarn().addKeyValue("error", Words.of(why)),
        "lost TCP streaming connection with remote peer");
    if (why instanceof EOFException) {
      // Ended as it should: whoever restarts does that.
      return;
    }
    status.failed("read from " + kind.label() + " of", why);
    if (why instanceof SocketTimeoutException) {
      listener.silent();
    }
  }

  private void tell(LoggingEventBuilder event, String text) {
    event
        .addKeyValue("stream-reader-type", kind.label())
        .addKeyValue("local-member-id", here.self())
        .addKeyValue("remote-peer-id", member)
        .log(text);
  }

  /// {@return the body of the answer, whose first byte may not have come}
  private InputStream open(String url) throws IOException {
    TransportOptions options = here.options();
    Connection opened = here.dialler().dial(UrlText.parse(url), options.dialTimeout());
    connection = opened;
    if (ended) {
      throw new EOFException("EOF");
    }
    opened.out().write(request(UrlText.parse(url)));
    HttpText head = DialledClient.readHead(opened.in());
    int code = DialledClient.status(head);
    InputStream body = DialledClient.body(head, code, opened.in()).orElse(opened.in());
    Optional<EtcdVersion> version = Gate.version(head, "x-server-version");
    if (version.isEmpty() || Gate.isBelow(version.get(), Gate.OLDEST)) {
      throw new IOException("the peer says no version that has streams");
    }
    if (code != 200) {
      throw refused(head, code, body, url);
    }
    opened.endWheneverItDoes();
    status.succeeded();
    return body;
  }

  private byte[] request(PortUrl url) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Host", url.scheme().local() ? "localhost" : url.address());
    headers.putAll(here.options().headers());
    headers.put("X-Raft-To", member.toString());
    return HttpText.write(
        "GET /raft/stream/" + kind.path() + "/" + here.self() + " HTTP/1.1", headers);
  }

  private IOException refused(HttpText head, int code, InputStream body, String url)
      throws IOException {
    String text = new String(body.readNBytes(MAX_REFUSAL_BYTES), StandardCharsets.UTF_8).strip();
    ClusterId own = here.options().cluster();
    boolean isOurs = head.header("x-etcd-cluster-id").filter(own.toString()::equals).isPresent();
    if (code == 410 && isOurs) {
      LOG.atError()
          .addKeyValue("local-member-id", here.self())
          .addKeyValue("remote-peer-id", member)
          .log("the member has been permanently removed from the cluster");
      here.inbox().removed(member.value());
    } else if (code == 412) {
      Pipeline.tellIgnored(text, url, member, here);
    }
    return new IOException("unexpected http status %d: %s".formatted(code, text));
  }

  private void receive(InputStream chunks) throws IOException {
    InputStream body = new BufferedInputStream(chunks, BUFFER_BYTES);
    TransportOptions options = here.options();
    Frames frames =
        Frames.of(kind, member.value(), options.member().value(), options.maxMessageBytes());
    while (!ended) {
      Frames.Received next = frames.read(body);
      if (next.message().isEmpty()) {
        beatBytes.add(next.sizeBytes());
        listener.pulsed();
        continue;
      }
      receivedBytes.add(next.sizeBytes());
      PeerMessage message = next.message().get();
      if (message.to() == options.member().value()) {
        listener.heard(message);
      }
    }
  }
}
