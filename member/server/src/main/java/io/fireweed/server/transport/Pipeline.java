package io.fireweed.server.transport;

import io.fireweed.format.schema.MemberId;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.raft.wire.MessageCodec;
import io.fireweed.server.peer.PeerClient.Answer;
import io.fireweed.server.peer.PeerClient.Question;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends messages to a member one by one, each as a request: while there is no stream, and to those
/// that are not known as members yet. Several go at once, so they may overtake each other.
///
/// Its threads live while there is something to send.
final class Pipeline {
  private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);

  private static final int MAX_WAITING = 64;
  private static final int MAX_WORKERS = 4;

  private final MemberId member;
  private final UrlPicker urls;
  private final TransportContext here;
  private final PeerStatus status;
  private final Map<String, String> headers;
  private final Duration limit;
  private final Backlog waiting;
  private final AtomicInteger workers = new AtomicInteger();
  private volatile boolean ended;

  Pipeline(MemberId member, UrlPicker urls, TransportContext here, PeerStatus status) {
    this.member = member;
    this.urls = urls;
    this.here = here;
    this.status = status;
    this.headers = new LinkedHashMap<>(here.options().headers());
    headers.put("Content-Type", "application/protobuf");
    this.limit = here.options().dialTimeout().plus(here.options().readTimeout());
    this.waiting = new Backlog(MAX_WAITING, here.options().maxQueuedBytes());
  }

  /// Takes a message if there is room. Does not wait.
  boolean offer(PeerMessage message) {
    if (ended || !waiting.add(message)) {
      return false;
    }
    if (claim()) {
      Thread.ofPlatform().daemon().name("to-" + member + "-post").start(this::work);
    }
    return true;
  }

  /// {@return whether one more thread may work, which now counts}
  private boolean claim() {
    return workers.getAndUpdate(running -> Math.min(running + 1, MAX_WORKERS)) < MAX_WORKERS;
  }

  void end() {
    ended = true;
  }

  private void work() {
    do {
      for (PeerMessage next = waiting.poll(); next != null && !ended; next = waiting.poll()) {
        post(next);
      }
      workers.decrementAndGet();
      // What was added while this one was leaving may have seen enough workers.
    } while (!waiting.isEmpty() && !ended && claim());
  }

  private void post(PeerMessage message) {
    String url = urls.pick();
    try {
      byte[] body = MessageCodec.encode(message, MessageFrames.FORM).toArray();
      Answer answer = here.client().ask(new Question("POST", url, "/raft", headers, body), limit);
      requireTaken(answer, url, member, here);
      status.succeeded();
      here.metrics().peerSent().with(member.toString()).add(body.length);
    } catch (IOException | RuntimeException e) {
      urls.failed(url);
      status.failed("write to pipeline of", e);
      here.metrics().peerSentFailures().with(member.toString()).increment();
      here.inbox().unreachable(member.value());
    }
  }

  /// A 403 counts as any other error: something between the members may say that.
  static void requireTaken(Answer answer, String url, MemberId member, TransportContext here)
      throws IOException {
    if (answer.status() == 204) {
      return;
    }
    String text = new String(answer.body(), StandardCharsets.UTF_8).strip();
    if (answer.status() == 412) {
      tellIgnored(text, url, member, here);
    }
    throw new IOException("unexpected http status %d: %s".formatted(answer.status(), text));
  }

  /// Says why another member does not listen, in words that operators look for.
  static void tellIgnored(String text, String url, MemberId member, TransportContext here) {
    String why =
        switch (text) {
          case Gate.INCOMPATIBLE -> "server version incompatibility";
          case Gate.OTHER_CLUSTER -> "cluster ID mismatch";
          default -> text;
        };
    LOG.atWarn()
        .addKeyValue("remote-peer-id", member)
        .addKeyValue("remote-peer-url", url)
        .addKeyValue("local-member-id", here.self())
        .addKeyValue("local-member-cluster-id", here.options().cluster())
        .log("request sent was ignored by remote peer due to " + why);
  }
}
