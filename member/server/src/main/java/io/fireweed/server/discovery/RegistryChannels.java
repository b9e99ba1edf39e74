package io.fireweed.server.discovery;

import io.fireweed.net.PortUrl;
import io.fireweed.net.dial.GrpcDialler;
import io.fireweed.net.dial.GrpcTls;
import io.fireweed.net.tls.TlsFiles;
import io.fireweed.server.config.Bootstrap;
import io.fireweed.server.config.UrlText;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Connections to the endpoints of `--discovery-endpoints`, one at a time, in turn.
final class RegistryChannels implements AutoCloseable {
  private final Bootstrap.Registry source;
  private final List<PortUrl> endpoints;
  private final SslContext tls;
  private final GrpcDialler dialler;
  private Optional<ManagedChannel> open = Optional.empty();
  private int turn = -1;

  RegistryChannels(Bootstrap.Registry source) throws IOException {
    this.source = source;
    String scheme = source.access().tls() ? "https://" : "http://";
    this.endpoints =
        source.endpoints().stream()
            .map(text -> text.strip().replaceFirst("/$", ""))
            .map(text -> UrlText.parse(text.matches(".*://.*|unixs?:.*") ? text : scheme + text))
            .toList();
    this.tls = tls(source.access());
    this.dialler = new GrpcDialler("discovery", source.dialTimeout());
  }

  /// Ends the last connection. {@return one to the next endpoint}
  ManagedChannel next() throws IOException {
    open.ifPresent(ManagedChannel::shutdownNow);
    turn++;
    ManagedChannel channel =
        GrpcDialler.open(
            way(endpoint()),
            endpoint().scheme().secure() ? Optional.of(tls) : Optional.empty(),
            source.keepaliveTimeout().isPositive() ? source.keepaliveTime() : Duration.ZERO,
            source.keepaliveTimeout());
    open = Optional.of(channel);
    return channel;
  }

  /// {@return whose turn it is}
  PortUrl endpoint() {
    return endpoints.get(turn % endpoints.size());
  }

  @Override
  public void close() {
    dialler.close(open.stream().toList());
  }

  /// Names are resolved here, since gRPC refuses such as `stack_etcd_1`.
  private NettyChannelBuilder way(PortUrl url) throws IOException {
    if (url.scheme().local()) {
      return dialler.toUnixSocket(url.host());
    }
    InetAddress[] all = InetAddress.getAllByName(url.host());
    InetAddress nameless =
        InetAddress.getByAddress(all[(turn / endpoints.size()) % all.length].getAddress());
    return dialler.toAddress(new InetSocketAddress(nameless, url.port()), url.address());
  }

  private static SslContext tls(Bootstrap.Access access) throws IOException {
    if (access.certificate().isPresent() != access.key().isPresent()) {
      throw Registry.refusal(
          "KeyFile and CertFile must both be present",
          "give --discovery-cert together with --discovery-key");
    }
    try {
      return GrpcTls.read(
          new TlsFiles(
              access.authority(),
              access
                  .key()
                  .map(key -> new TlsFiles.Identity(access.certificate().orElseThrow(), key)),
              access.skipVerify() ? TlsFiles.Proof.SKIPPED : TlsFiles.Proof.ASKED));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException("cannot use the certificates for discovery: " + e.getMessage(), e);
    }
  }
}
