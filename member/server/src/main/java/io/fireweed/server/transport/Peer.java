package io.fireweed.server.transport;

import io.fireweed.format.schema.MemberId;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.MessageType;
import io.fireweed.raft.message.PeerMessage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Another member, and all ways to and from it.
///
/// | message | goes over | if there is no such stream |
/// |---|---|---|
/// | append | the stream of appends | that of messages, then the pipeline |
/// | snapshot | a request of its own | |
/// | all others | the stream of messages | the pipeline |
///
/// That a stream is open does not prove that anybody reads it. It is given up when what this member
/// reads from there falls silent, and when heartbeats stay unanswered for too long; then the
/// pipeline, which is answered, takes over until the other side opens the next stream.
///
/// A request can fail long after the streams have taken over, as one to a member's former address
/// does. So streams that live in both directions make the member active again.
final class Peer {
  private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

  /// After this long without any sign of life a member is no longer busy, but gone.
  private static final Duration LOST = Duration.ofSeconds(30);

  /// What a member also sends when it hears nothing.
  private static final Set<MessageType> UNPROMPTED =
      Set.of(MessageType.PRE_VOTE, MessageType.VOTE, MessageType.PROPOSE, MessageType.READ_INDEX);

  private final MemberId member;
  private final TransportContext here;
  private final UrlPicker urls;
  private final PeerStatus status;
  private final Pipeline pipeline;
  private final SnapshotSender snapshots;
  private final InStream appendsIn;
  private final InStream messagesIn;
  private final Prober prober;
  private final long patienceNanos;
  private volatile @Nullable OutStream appends;
  private volatile @Nullable OutStream messages;
  private volatile boolean ended;

  /// When the first heartbeat was sent that nothing has answered; 0 if there is none.
  private volatile long unansweredSince;

  Peer(
      MemberId member,
      List<String> peerUrls,
      TransportContext here,
      Dialler patient,
      RaftImages images,
      InstantSource clock) {
    this.member = member;
    this.here = here;
    this.urls = new UrlPicker(peerUrls);
    this.status = new PeerStatus(member, here);
    this.pipeline = new Pipeline(member, urls, here, status);
    this.snapshots = new SnapshotSender(member, urls, here, status, patient, images);
    this.patienceNanos = here.options().readTimeout().toNanos();
    InStream.Listener listener =
        new InStream.Listener() {
          @Override
          public void heard(PeerMessage message) {
            noteAnswer(message);
            here.inbox().receive(message);
          }

          @Override
          public void pulsed() {
            if (hasStreams()) {
              status.succeeded();
            }
          }

          @Override
          public void silent() {
            distrust("nothing comes from there");
          }

          @Override
          public void notReached() {
            if (status.inactiveFor().compareTo(LOST) > 0) {
              snapshots.abandon();
            }
          }
        };
    this.appendsIn = new InStream(StreamKind.APPENDS, member, urls, here, status, listener);
    this.messagesIn = new InStream(StreamKind.MESSAGES, member, urls, here, status, listener);
    this.prober = new Prober(member, urls, here, clock);
  }

  void start() {
    appendsIn.start();
    messagesIn.start();
    prober.start();
    LOG.atInfo()
        .addKeyValue("local-member-id", here.self())
        .addKeyValue("remote-peer-id", member)
        .addKeyValue("remote-peer-urls", urls.all())
        .log("added remote peer");
  }

  void update(List<String> peerUrls) {
    if (!urls.all().equals(peerUrls.stream().sorted().toList())) {
      urls.update(peerUrls);
      LOG.atInfo()
          .addKeyValue("local-member-id", here.self())
          .addKeyValue("remote-peer-id", member)
          .addKeyValue("updated-remote-peer-urls", urls.all())
          .log("updated remote peer");
    }
  }

  void end() {
    ended = true;
    appendsIn.end();
    messagesIn.end();
    prober.end();
    pipeline.end();
    snapshots.end();
    end(appends);
    end(messages);
    status.gone();
    LOG.atInfo()
        .addKeyValue("local-member-id", here.self())
        .addKeyValue("removed-remote-peer-id", member)
        .log("removed remote peer");
  }

  private static void end(@Nullable OutStream stream) {
    if (stream != null) {
      stream.end();
    }
  }

  /// {@return whether this member reads both streams, as far as one can see}
  boolean hasStreams() {
    return OutStream.isLive(appends) && OutStream.isLive(messages);
  }

  Optional<Duration> activeFor() {
    return status.activeFor();
  }

  /// Something has come from this member, on whatever way.
  void noteAnswer(PeerMessage message) {
    if (!UNPROMPTED.contains(message.type())) {
      unansweredSince = 0;
    }
  }

  /// Writes to a connection that the member has opened, in the place of the one before.
  OutStream attach(StreamKind kind, Connection connection) {
    OutStream stream = new OutStream(kind, member, connection, here, status);
    OutStream before =
        switch (kind) {
          case APPENDS -> {
            OutStream old = appends;
            appends = stream;
            yield old;
          }
          case MESSAGES -> {
            OutStream old = messages;
            messages = stream;
            yield old;
          }
        };
    if (OutStream.isLive(before)) {
      LOG.atWarn()
          .addKeyValue("stream-writer-type", kind.label())
          .addKeyValue("local-member-id", here.self())
          .addKeyValue("remote-peer-id", member)
          .log("closed TCP streaming connection with remote peer");
    }
    end(before);
    stream.start();
    if (ended) {
      stream.end();
    }
    status.succeeded();
    LOG.atInfo()
        .addKeyValue("stream-writer-type", kind.label())
        .addKeyValue("local-member-id", here.self())
        .addKeyValue("remote-peer-id", member)
        .log("established TCP streaming connection with remote peer");
    return stream;
  }

  void send(PeerMessage message) {
    if (message instanceof InstallSnapshot trigger) {
      snapshots.send(trigger);
      return;
    }
    if (message instanceof Heartbeat) {
      expectAnswer();
    }
    OutStream.Offer offer = OutStream.Offer.ENDED;
    if (message instanceof Append) {
      offer = offer(appends, message);
    }
    if (offer == OutStream.Offer.ENDED) {
      offer = offer(messages, message);
    }
    boolean isTaken =
        offer == OutStream.Offer.TAKEN
            || (offer == OutStream.Offer.ENDED && pipeline.offer(message));
    if (!isTaken) {
      dropped(message);
    }
  }

  private static OutStream.Offer offer(@Nullable OutStream stream, PeerMessage message) {
    return stream == null ? OutStream.Offer.ENDED : stream.offer(message);
  }

  private void dropped(PeerMessage message) {
    here.metrics().peerSentFailures().with(member.toString()).increment();
    LOG.atDebug()
        .addKeyValue("message-type", message.type().label())
        .addKeyValue("local-member-id", here.self())
        .addKeyValue("remote-peer-id", member)
        .addKeyValue("remote-peer-active", status.activeFor().isPresent())
        .log("dropped internal Raft message since sending buffer is full");
    here.inbox().unreachable(member.value());
  }

  /// Whoever gets a heartbeat answers it, in any state and at once.
  private void expectAnswer() {
    long now = System.nanoTime();
    long since = unansweredSince;
    if (since == 0) {
      unansweredSince = now == 0 ? 1 : now;
    } else if (now - since > patienceNanos) {
      unansweredSince = 0;
      distrust("heartbeats are not answered");
    }
  }

  private void distrust(String why) {
    boolean hadStream = OutStream.isLive(appends) || OutStream.isLive(messages);
    end(appends);
    end(messages);
    if (hadStream) {
      LOG.atWarn()
          .addKeyValue("local-member-id", here.self())
          .addKeyValue("remote-peer-id", member)
          .addKeyValue("reason", why)
          .log("closed TCP streaming connections with remote peer; the pipeline takes over");
    }
  }
}
