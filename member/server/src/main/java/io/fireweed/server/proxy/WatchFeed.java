package io.fireweed.server.proxy;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.WatchCancelRequest;
import io.fireweed.api.rpc.WatchProgressRequest;
import io.fireweed.api.rpc.WatchRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// One watch at a member, on a stream of its own, and the clients' watches that it serves.
///
/// Invariant: none of them needs an event before `nextRevision`.
final class WatchFeed extends ClientCall.Listener<WatchResponse> {
  private static final Set<Status.Code> BROKEN =
      Set.of(Status.Code.OK, Status.Code.UNAVAILABLE, Status.Code.CANCELLED, Status.Code.INTERNAL);

  private final SharedWatches shared;
  private final SharedWatches.Topic topic;
  private final ClientCall<WatchRequest, WatchResponse> call;
  private final Set<ClientWatch> watches = new LinkedHashSet<>();
  private long nextRevision;
  private boolean over;
  private boolean progressDue;

  WatchFeed(
      SharedWatches shared,
      SharedWatches.Topic topic,
      ClientCall<WatchRequest, WatchResponse> call,
      long from) {
    this.shared = shared;
    this.topic = topic;
    this.call = call;
    this.nextRevision = from;
  }

  /// Progress is always asked for: it keeps a quiet watch ahead of compactions.
  void start() {
    call.start(this, topic.caller().metadata());
    call.sendMessage(
        shared
            .namespace()
            .inward(
                WatchRequest.newBuilder()
                    .setCreateRequest(
                        topic.request().toBuilder()
                            .setStartRevision(nextRevision)
                            .setProgressNotify(true))
                    .build()));
    call.request(1);
  }

  void add(ClientWatch watch) {
    if (!watches.isEmpty()) {
      shared.metrics().sharedWatches().add(1);
    }
    watches.add(watch);
  }

  void remove(ClientWatch watch) {
    watches.remove(watch);
    if (watches.isEmpty()) {
      retire();
    } else {
      shared.metrics().sharedWatches().add(-1);
    }
  }

  /// The member's watch, the first of its stream, ends now, and the stream when it is its turn.
  private void retire() {
    if (!over) {
      end();
      call.sendMessage(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.getDefaultInstance())
              .build());
      shared.paceReset(() -> call.cancel("nobody watches", null));
    }
  }

  private void end() {
    over = true;
    shared.forget(topic, this);
  }

  /// One request serves all who ask in the same turn.
  void askProgress() {
    if (!progressDue) {
      progressDue = true;
      shared.run(this::onReady);
    }
  }

  @Override
  public void onReady() {
    if (progressDue && !over && call.isReady()) {
      progressDue = false;
      call.sendMessage(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    }
  }

  @Override
  public void onMessage(WatchResponse response) {
    call.request(1);
    if (over) {
      return;
    }
    long revision = response.getHeader().getRevision();
    if (response.getCanceled() || response.getCompactRevision() != 0) {
      each(watch -> watch.canceled(response));
    } else if (response.getCreated()) {
      if (nextRevision == 0) {
        nextRevision = revision + 1;
      }
      each(watch -> watch.created(response));
      // Of a watch of the past it is not yet known whether that is compacted.
      merge(other -> nextRevision > revision && other.nextRevision <= nextRevision);
    } else if (response.getWatchId() == WatchSession.NO_WATCH) {
      // Nothing is skipped on this word: older members send it ahead of events.
      each(watch -> watch.confirmed(response.getHeader()));
    } else {
      deliver(shared.namespace().outward(response));
    }
  }

  private void deliver(WatchResponse response) {
    long through = response.getHeader().getRevision();
    if (response.getEventsCount() > 0) {
      through = response.getEventsList().getLast().getKv().getModRevision();
      shared.metrics().sharedEvents().add(watches.size() - 1L);
    }
    long reached = through;
    nextRevision = Math.max(nextRevision, reached + 1);
    each(watch -> watch.deliver(response, reached));
    merge(other -> other.nextRevision == nextRevision);
  }

  private void merge(Predicate<WatchFeed> fits) {
    if (!over) {
      shared.enlist(topic, this).stream()
          .filter(other -> !other.equals(this) && fits.test(other))
          .findFirst()
          .ifPresent(other -> each(watch -> watch.follow(other)));
    }
  }

  /// What is done to one watch may take others away.
  private void each(Consumer<ClientWatch> action) {
    for (ClientWatch watch : List.copyOf(watches)) {
      if (watches.contains(watch)) {
        action.accept(watch);
      }
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    end();
    boolean isBroken = BROKEN.contains(Upstream.told(status).getCode());
    if (!isBroken || EtcdError.NO_LEADER.text().equals(status.getDescription())) {
      each(watch -> watch.session().end(status));
    } else if (!watches.isEmpty()) {
      shared.runAfterPause(this::reopen);
    }
  }

  private void reopen() {
    if (!watches.isEmpty()) {
      shared.open(List.copyOf(watches));
    }
  }
}
