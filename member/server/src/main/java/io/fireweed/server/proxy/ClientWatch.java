package io.fireweed.server.proxy;

import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.api.rpc.mvcc.Event;
import io.grpc.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One watch of a client, and how far it has come. It keeps no events: when its client does not
/// read it leaves its feed, and later asks a member for the rest.
final class ClientWatch {
  private static final int FRAGMENT_BYTES = 1536 * 1024;

  private final WatchSession session;
  private final WatchCreateRequest request;
  private final SharedWatches.Topic topic;
  private @Nullable WatchFeed feed;
  private boolean announced;
  private long id;
  private long nextRevision;
  private long completeRevision;

  ClientWatch(WatchSession session, Upstream.Caller caller, WatchCreateRequest request) {
    this.session = session;
    this.request = request;
    this.nextRevision = request.getStartRevision();
    this.topic =
        new SharedWatches.Topic(
            caller,
            request.toBuilder()
                .clearStartRevision()
                .clearWatchId()
                .clearFragment()
                .clearProgressNotify()
                .build());
  }

  WatchSession session() {
    return session;
  }

  SharedWatches.Topic topic() {
    return topic;
  }

  long nextRevision() {
    return nextRevision;
  }

  /// {@return up to which revision the client is known to have every event}
  long completeRevision() {
    return completeRevision;
  }

  void follow(WatchFeed other) {
    leave();
    feed = other;
    other.add(this);
    if (session.awaits(this)) {
      other.askProgress();
    }
  }

  void leave() {
    if (feed != null) {
      feed.remove(this);
      feed = null;
    }
  }

  void askProgress() {
    if (feed != null) {
      feed.askProgress();
    }
  }

  void created(WatchResponse response) {
    if (announced) {
      return;
    }
    announced = true;
    if (nextRevision == 0) {
      completeRevision = response.getHeader().getRevision();
      nextRevision = completeRevision + 1;
    }
    id = session.admit(this, request.getWatchId());
    session.answer(response.toBuilder().setWatchId(id).build());
  }

  void canceled(WatchResponse response) {
    leave();
    if (!announced) {
      session.drop(this);
      session.answer(response);
    } else if (response.getCreated()) {
      // Its token is no longer good. Only the client can get another one.
      session.end(
          Status.UNAVAILABLE.withDescription(
              "grpcproxy: failed to resume a watch: " + response.getCancelReason()));
    } else if (response.getCompactRevision() > 0 && nextRevision >= response.getCompactRevision()) {
      session.park(this);
    } else {
      session.drop(this);
      session.send(response.toBuilder().setWatchId(id).build());
    }
  }

  void confirmed(ResponseHeader header) {
    completeRevision = Math.max(completeRevision, header.getRevision());
    session.confirm(this, header);
  }

  /// @param response events, or none as a sign of progress
  /// @param through the last revision that it covers
  void deliver(WatchResponse response, long through) {
    List<Event> events =
        response.getEventsList().stream()
            .filter(event -> event.getKv().getModRevision() >= nextRevision)
            .toList();
    if (!events.isEmpty() && !session.hasRoom()) {
      nextRevision = events.getFirst().getKv().getModRevision();
      leave();
      session.park(this);
      return;
    }
    boolean tellsProgress =
        response.getEventsCount() == 0
            && request.getProgressNotify()
            && through + 1 >= nextRevision
            && session.hasRoom();
    nextRevision = Math.max(nextRevision, through + 1);
    completeRevision = Math.max(completeRevision, through);
    if (tellsProgress || !events.isEmpty()) {
      session.told(through);
      send(response.getHeader(), events);
    }
  }

  private void send(ResponseHeader header, List<Event> events) {
    WatchResponse.Builder piece = WatchResponse.newBuilder().setHeader(header).setWatchId(id);
    long bytes = 0;
    for (Event event : events) {
      if (request.getFragment()
          && bytes > 0
          && bytes + event.getSerializedSize() > FRAGMENT_BYTES) {
        session.send(piece.setFragment(true).build());
        piece.clearEvents();
        bytes = 0;
      }
      piece.addEvents(event);
      bytes += event.getSerializedSize();
    }
    session.send(piece.setFragment(false).build());
  }
}
