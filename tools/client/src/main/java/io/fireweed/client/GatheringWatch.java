package io.fireweed.client;

import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchGrpc;
import io.fireweed.api.rpc.WatchRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.format.fault.Fault;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One watch at one member that lasts, and whose responses are taken many at a time.
///
/// A member sends one for each write. Waking a reader for each would cost more than reading it. As
/// a [MemberWatch] without fragments, it ends at a response that is too large for the heap.
public final class GatheringWatch implements AutoCloseable {
  /// While so much waits, the member is made to wait too.
  private static final int MAX_WAITING_BYTES = 4 << 20;

  private final ClientCall<WatchRequest, WatchResponse> call;
  private final Endpoint endpoint;
  private List<WatchResponse> waiting = new ArrayList<>();
  private long waitingBytes;
  private Optional<Status> end = Optional.empty();

  GatheringWatch(Channel channel, Endpoint endpoint, WatchCreateRequest request) {
    this.endpoint = endpoint;
    this.call =
        MemberWatch.limited(channel).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(new Listener(), new Metadata());
    call.request(1);
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /// {@return all responses that have come, once there is one; none if the time is over before}
  ///
  /// @throws Fault when they are all taken, and the stream has ended
  public synchronized List<WatchResponse> take(Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (waiting.isEmpty() && end.isEmpty() && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    if (waiting.isEmpty() && end.isPresent()) {
      throw CallFaults.of("watch", endpoint, end.get().asRuntimeException());
    }
    List<WatchResponse> taken = waiting;
    boolean wasFull = waitingBytes >= MAX_WAITING_BYTES;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    if (wasFull) {
      call.request(1);
    }
    return taken;
  }

  /// {@return whether there is room for another}
  private synchronized boolean add(WatchResponse response) {
    waiting.add(response);
    waitingBytes += response.getSerializedSize();
    notifyAll();
    return waitingBytes < MAX_WAITING_BYTES;
  }

  private synchronized void endWith(Status status) {
    end =
        Optional.of(
            status.isOk() ? Status.UNAVAILABLE.withDescription("the stream ended") : status);
    notifyAll();
  }

  /// {@return whether the member may still send}
  public synchronized boolean isOpen() {
    return end.isEmpty();
  }

  @Override
  public void close() {
    call.cancel("closed", null);
  }

  private final class Listener extends ClientCall.Listener<WatchResponse> {
    @Override
    public void onMessage(WatchResponse response) {
      if (add(response)) {
        call.request(1);
      }
    }

    @Override
    public void onClose(Status status, @Nullable Metadata trailers) {
      endWith(status);
    }
  }
}
