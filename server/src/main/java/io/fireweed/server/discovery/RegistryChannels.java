package io.fireweed.server.discovery;

import io.fireweed.server.config.Bootstrap;
import io.fireweed.server.config.MemberUrl;
import io.fireweed.server.door.PemFiles;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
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
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Connections to the endpoints of `--discovery-endpoints`, one at a time, in turn.
final class RegistryChannels implements AutoCloseable {
  private final Bootstrap.Registry source;
  private final List<MemberUrl> endpoints;
  private final SslContext tls;
  private final EventLoopGroup loop;
  private Optional<ManagedChannel> open = Optional.empty();
  private int turn = -1;

  RegistryChannels(Bootstrap.Registry source) throws IOException {
    this.source = source;
    String scheme = source.access().tls() ? "https://" : "http://";
    this.endpoints =
        source.endpoints().stream()
            .map(text -> text.strip().replaceFirst("/$", ""))
            .map(text -> MemberUrl.parse(text.matches(".*://.*|unixs?:.*") ? text : scheme + text))
            .toList();
    this.tls = tls(source.access());
    this.loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("discovery", true), NioIoHandler.newFactory());
  }

  /// Ends the last connection. {@return one to the next endpoint}
  ManagedChannel next() throws IOException {
    open.ifPresent(ManagedChannel::shutdownNow);
    turn++;
    NettyChannelBuilder builder =
        address(endpoint())
            .eventLoopGroup(loop)
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                Math.clamp(source.dialTimeout().toMillis(), 0, Integer.MAX_VALUE));
    if (source.keepaliveTime().isPositive() && source.keepaliveTimeout().isPositive()) {
      builder
          .keepAliveTime(source.keepaliveTime().toNanos(), TimeUnit.NANOSECONDS)
          .keepAliveTimeout(source.keepaliveTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }
    ManagedChannel channel =
        (endpoint().scheme().secure() ? builder.sslContext(tls) : builder.usePlaintext()).build();
    open = Optional.of(channel);
    return channel;
  }

  /// {@return whose turn it is}
  MemberUrl endpoint() {
    return endpoints.get(turn % endpoints.size());
  }

  @Override
  public void close() {
    open.ifPresent(ManagedChannel::shutdownNow);
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
  }

  /// Names are resolved here, since gRPC refuses such as `stack_etcd_1`.
  private NettyChannelBuilder address(MemberUrl url) throws IOException {
    if (url.scheme().local()) {
      return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(url.host()))
          .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
          .overrideAuthority("localhost");
    }
    InetAddress[] all = InetAddress.getAllByName(url.host());
    InetAddress nameless =
        InetAddress.getByAddress(all[(turn / endpoints.size()) % all.length].getAddress());
    return NettyChannelBuilder.forAddress(new InetSocketAddress(nameless, url.port()))
        .channelType(NioSocketChannel.class)
        .overrideAuthority(url.address());
  }

  private static SslContext tls(Bootstrap.Access access) throws IOException {
    if (access.certificate().isPresent() != access.key().isPresent()) {
      throw Registry.refusal(
          "KeyFile and CertFile must both be present",
          "give --discovery-cert together with --discovery-key");
    }
    try {
      SslContextBuilder builder = GrpcSslContexts.forClient();
      if (access.skipVerify()) {
        builder
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null);
      } else if (access.authority().isPresent()) {
        builder.trustManager(PemFiles.certificates(access.authority().get()));
      }
      if (access.key().isPresent()) {
        PrivateKey key = PemFiles.privateKey(access.key().get());
        builder.keyManager(key, PemFiles.chain(access.certificate().orElseThrow(), key));
      }
      return builder.build();
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException("cannot use the certificates for discovery: " + e.getMessage(), e);
    }
  }
}
