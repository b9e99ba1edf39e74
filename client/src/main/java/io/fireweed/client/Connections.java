package io.fireweed.client;

import io.fireweed.format.fault.RefusedException;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.UnixDomainSocketAddress;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/// One connection an endpoint, all on one network thread. A connection opens with its first call.
final class Connections implements AutoCloseable {
  private static final String LOCAL_AUTHORITY = "localhost";
  private static final long STATE_PAUSE_MILLIS = 2;
  private static final long CLOSE_LIMIT_MILLIS = 1000;

  /// How long the preferred endpoint may take to connect before the others are tried, too.
  private static final long HEAD_START_NANOS = 250_000_000;

  private final EventLoopGroup loop;
  private final Map<Endpoint, ManagedChannel> channels = new LinkedHashMap<>();

  private Connections(EventLoopGroup loop) {
    this.loop = loop;
  }

  static Connections open(ClientOptions options) {
    EventLoopGroup loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("etcd-client", true), NioIoHandler.newFactory());
    Connections connections = new Connections(loop);
    try {
      for (Endpoint endpoint : options.endpoints()) {
        connections.channels.computeIfAbsent(endpoint, e -> channel(e, options, loop));
      }
      return connections;
    } catch (RuntimeException e) {
      connections.close();
      throw e;
    }
  }

  /// {@return the connection to one of the given endpoints}
  ManagedChannel to(Endpoint endpoint) {
    ManagedChannel channel = channels.get(endpoint);
    if (channel == null) {
      throw new IllegalArgumentException(
          "endpoint " + endpoint + " is not one of " + channels.keySet());
    }
    return channel;
  }

  /// Ends the calls in flight and the network thread. A Java machine that ends while that thread
  /// waits in the kernel would wait for it for 300 ms.
  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    loop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_LIMIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// Chooses whom to ask. A process that hangs, or a firewall that drops, takes a connection and
  /// never greets: asked, it would keep a call until its time is over, though others could answer.
  ///
  /// @param from the number of the endpoint that is preferred
  /// @param limit how long to wait for a connection
  /// @return the number of the first one from there on whose connection stands; `from` if none
  ///     does, so that its failure tells why
  int standing(List<Endpoint> endpoints, int from, Duration limit) {
    long start = System.nanoTime();
    while (true) {
      long waited = System.nanoTime() - start;
      boolean isTrying = isTrying(to(endpoints.get(from)).getState(true));
      int candidates = isTrying && waited < HEAD_START_NANOS ? 1 : endpoints.size();
      boolean isHopeless = true;
      for (int i = 0; i < candidates; i++) {
        int index = (from + i) % endpoints.size();
        ConnectivityState state = to(endpoints.get(index)).getState(true);
        if (state == ConnectivityState.READY) {
          return index;
        }
        isHopeless &= !isTrying(state);
      }
      if (isHopeless || waited >= limit.toNanos() || !pause()) {
        return from;
      }
    }
  }

  /// {@return whether the connection stands} If there is none, one is begun.
  boolean stands(Endpoint endpoint) {
    return to(endpoint).getState(true) == ConnectivityState.READY;
  }

  private static boolean isTrying(ConnectivityState state) {
    return state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING;
  }

  private static boolean pause() {
    try {
      Thread.sleep(STATE_PAUSE_MILLIS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Makes connections until one stands.
  ///
  /// @return whether one stands before the limit is over
  boolean awaitOne(Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      if (channels.keySet().stream().anyMatch(this::stands)) {
        return true;
      }
      if (System.nanoTime() >= end) {
        return false;
      }
      Thread.sleep(STATE_PAUSE_MILLIS);
    }
  }

  private static ManagedChannel channel(
      Endpoint endpoint, ClientOptions options, EventLoopGroup loop) {
    NettyChannelBuilder builder =
        address(endpoint)
            .eventLoopGroup(loop)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, millis(options.dialLimit()))
            .directExecutor()
            .maxInboundMessageSize(options.wires().receiveLimitBytes())
            .disableServiceConfigLookUp()
            .disableRetry();
    if (options.wires().pingAfter().isPositive()) {
      builder
          .keepAliveTime(millis(options.wires().pingAfter()), TimeUnit.MILLISECONDS)
          .keepAliveTimeout(millis(options.wires().pingLimit()), TimeUnit.MILLISECONDS);
    }
    if (!endpoint.transport().isEncrypted()) {
      return builder.negotiationType(NegotiationType.PLAINTEXT).build();
    }
    return builder
        .negotiationType(NegotiationType.TLS)
        .sslContext(sslContext(options.tls(), endpoint))
        .build();
  }

  private static NettyChannelBuilder address(Endpoint endpoint) {
    return switch (endpoint.transport()) {
      case PLAIN, TLS ->
          (HostLookup.isOrdinary(endpoint.host())
                  ? NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                  : NettyChannelBuilder.forTarget(HostLookup.target(endpoint)))
              .channelType(NioSocketChannel.class);
      case LOCAL, LOCAL_TLS ->
          NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(endpoint.host()))
              .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
              .overrideAuthority(LOCAL_AUTHORITY);
    };
  }

  private static int millis(Duration limit) {
    return Math.clamp(limit.toMillis(), 1, Integer.MAX_VALUE);
  }

  private static SslContext sslContext(TlsFiles tls, Endpoint endpoint) {
    try {
      SslContextBuilder builder = GrpcSslContexts.forClient();
      String name = tls.serverName().orElse(endpoint.host());
      boolean isOurs =
          tls.serverName().isPresent()
              || (!endpoint.transport().isLocal() && !HostLookup.isOrdinary(name));
      if (tls.proof() == TlsFiles.Proof.SKIPPED) {
        builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        builder.endpointIdentificationAlgorithm(null);
      } else if (isOurs) {
        builder.trustManager(ServerNameTrust.of(tls.authority(), name));
      } else if (tls.authority().isPresent()) {
        builder.trustManager(PemFile.certificates(tls.authority().get()));
      }
      if (tls.identity().isPresent()) {
        TlsFiles.Identity identity = tls.identity().get();
        PrivateKey key = PemFile.privateKey(identity.key());
        builder.keyManager(key, PemFile.chain(identity.certificate(), key));
      }
      SslContext context = builder.build();
      return isOurs ? ServerNameTrust.greeting(context, name) : context;
    } catch (SSLException | GeneralSecurityException | IllegalArgumentException e) {
      throw new RefusedException("TLS files " + tls + ": " + e.getMessage(), e);
    }
  }
}
