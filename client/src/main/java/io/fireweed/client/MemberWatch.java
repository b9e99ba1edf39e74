package io.fireweed.client;

import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchGrpc;
import io.fireweed.api.rpc.WatchRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.format.fault.UnavailableException;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;

/// One watch at one member, which ends with its stream. Unlike [Watching] it never goes on by
/// itself and draws no conclusion from what it is told: every response is the reader's to judge.
public final class MemberWatch implements AutoCloseable {
  private static final int AHEAD = 3;

  private final DuplexCall<WatchRequest, WatchResponse> stream;
  private final Endpoint endpoint;

  MemberWatch(Channel channel, Endpoint endpoint, WatchCreateRequest request) {
    this.stream = DuplexCall.open(channel, WatchGrpc.getWatchMethod(), AHEAD);
    this.endpoint = endpoint;
    stream.send(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /// {@return the next response; nothing when none came in time}
  public Optional<WatchResponse> next(Duration limit) {
    try {
      return stream.next(limit);
    } catch (StatusRuntimeException e) {
      throw CallFaults.of("watch", endpoint, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("watch at " + endpoint + ": interrupted", e);
    }
  }

  @Override
  public void close() {
    stream.close();
  }
}
