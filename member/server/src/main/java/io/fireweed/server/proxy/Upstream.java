package io.fireweed.server.proxy;

import io.fireweed.api.rpc.ClusterGrpc;
import io.fireweed.api.rpc.MemberListRequest;
import io.fireweed.net.PortUrl;
import io.fireweed.net.dial.GrpcDialler;
import io.fireweed.server.config.BadSettingException;
import io.fireweed.server.config.UrlText;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members. Calls go in turn to those whose connection stands, and wait while none does.
final class Upstream implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Upstream.class);
  private static final List<Metadata.Key<String>> PASSED =
      Stream.of("token", "authorization", "hasleader", "client-api-version")
          .map(name -> Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))
          .toList();

  /// For the calls that the proxy makes of its own accord.
  static final Duration PATIENCE = Duration.ofSeconds(5);

  /// Who calls, as far as members are told.
  record Caller(Map<Metadata.Key<String>, String> headers) {
    static Caller of(Metadata sent) {
      Map<Metadata.Key<String>, String> headers = new HashMap<>();
      for (Metadata.Key<String> key : PASSED) {
        String value = sent.get(key);
        if (value != null) {
          headers.put(key, value);
        }
      }
      return new Caller(Map.copyOf(headers));
    }

    Metadata metadata() {
      Metadata metadata = new Metadata();
      headers.forEach(metadata::put);
      return metadata;
    }
  }

  private final EndpointResolver resolver;
  private final ManagedChannel channel;
  private boolean cutOff;

  @SuppressWarnings("deprecation") // The other way is a registry for the whole process.
  Upstream(ProxyOptions options) throws IOException {
    ProxyOptions.Dialling dialling = options.dialling();
    resolver = new EndpointResolver(dialling.endpoints());
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(resolver.getDefaultScheme() + ":///etcd")
            .nameResolverFactory(resolver)
            .defaultLoadBalancingPolicy("round_robin")
            .directExecutor()
            .disableRetry()
            .maxInboundMessageSize(dialling.maxReceiveBytes())
            .keepAliveWithoutCalls(options.extras().contains(ProxyOptions.Extra.IDLE_PINGS));
    boolean secure = dialling.endpoints().getFirst().scheme().secure();
    channel =
        GrpcDialler.open(
            builder,
            secure ? Optional.of(dialling.tls().forGrpc()) : Optional.empty(),
            dialling.pingAfter(),
            dialling.pingTimeout());
  }

  List<PortUrl> endpoints() {
    return resolver.endpoints();
  }

  <Q, R> ClientCall<Q, R> call(MethodDescriptor<Q, R> method, CallOptions options) {
    return channel.newCall(method, options.withWaitForReady());
  }

  /// {@return the only answer to the only request}
  <Q, R> R ask(MethodDescriptor<Q, R> method, Q request, Duration patience) {
    return ClientCalls.blockingUnaryCall(
        call(method, CallOptions.DEFAULT.withDeadlineAfter(patience)), request);
  }

  /// {@return the end of a call as etcd's clients know it} gRPC's own words hold stack traces.
  static Status told(Status status) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return status.withDescription("context deadline exceeded");
    }
    return status.getCause() instanceof IOException
        ? Status.UNAVAILABLE.withDescription("grpcproxy: the connection to a member broke")
        : status;
  }

  /// While no member is connected, cuts short gRPC's pauses, which grow to minutes.
  void redial() {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
      if (!cutOff) {
        cutOff = true;
        tellWhy();
      }
    } else {
      cutOff = false;
    }
  }

  /// A call that does not wait fails with the reason of the last attempt to connect.
  private void tellWhy() {
    try {
      var _ =
          ClientCalls.blockingUnaryCall(
              channel,
              ClusterGrpc.getMemberListMethod(),
              CallOptions.DEFAULT.withDeadlineAfter(PATIENCE),
              MemberListRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      LOG.atWarn()
          .addKeyValue("endpoints", endpoints())
          .addKeyValue("error", Objects.requireNonNullElse(e.getCause(), e).getMessage())
          .log("no endpoint is connected");
    }
  }

  /// Takes the client URLs of the voting members for the endpoints.
  void sync() {
    try {
      String scheme = endpoints().getFirst().scheme() + "://";
      List<PortUrl> listed =
          ask(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), PATIENCE)
              .getMembersList()
              .stream()
              .filter(member -> !member.getIsLearner())
              .flatMap(member -> member.getClientURLsList().stream())
              .filter(url -> url.startsWith(scheme))
              .map(UrlText::parse)
              .distinct()
              .sorted()
              .toList();
      if (!listed.isEmpty() && !listed.equals(endpoints())) {
        resolver.replace(listed);
        LOG.atInfo().addKeyValue("endpoints", listed).log("set etcd endpoints by autoSync");
      }
    } catch (StatusRuntimeException | BadSettingException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to sync endpoints");
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
