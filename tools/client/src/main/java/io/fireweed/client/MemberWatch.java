package io.fireweed.client;

import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchGrpc;
import io.fireweed.api.rpc.WatchRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/// One watch at one member, which ends with its stream. Unlike [Watching] it never goes on by
/// itself and draws no conclusion from what it is told: every response is the reader's to judge.
public final class MemberWatch implements AutoCloseable {
  private static final int AHEAD = 3;
  private static final int MAX_WHOLE_BYTES = 8 << 20;

  /// It would print a line for each frame of a response that was refused for its size.
  private static final Logger STREAM_LOG =
      Logger.getLogger("io.grpc.internal.AbstractClientStream");

  static {
    STREAM_LOG.setLevel(Level.WARNING);
  }

  private final DuplexCall<WatchRequest, WatchResponse> stream;
  private final Endpoint endpoint;

  MemberWatch(Channel channel, Endpoint endpoint, WatchCreateRequest request) {
    this.stream =
        DuplexCall.open(
            request.getFragment() ? channel : limited(channel), WatchGrpc.getWatchMethod(), AHEAD);
    this.endpoint = endpoint;
    stream.send(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  static Channel limited(Channel channel) {
    return ClientInterceptors.intercept(channel, new SizeLimit());
  }

  /// {@return whether a watch without fragments has ended at a response too large for the heap}
  public static boolean needsFragments(Fault failure) {
    return String.valueOf(failure.getMessage()).contains("exceeds maximum size " + MAX_WHOLE_BYTES);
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

  private static final class SizeLimit implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return next.newCall(method, options.withMaxInboundMessageSize(MAX_WHOLE_BYTES));
    }
  }
}
