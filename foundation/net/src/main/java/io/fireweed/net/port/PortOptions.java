package io.fireweed.net.port;

import io.fireweed.net.PortUrl;
import io.fireweed.net.tls.PortTlsOptions;
import java.util.List;
import java.util.Optional;

/// Everything that [ListeningPorts] are told, with the flags of etcd that mean the same.
///
/// @param clientUrls `--listen-client-urls`: gRPC, and HTTP too unless `httpUrls` are given
/// @param httpUrls `--listen-client-http-urls`: HTTP without gRPC
/// @param metricsUrls `--listen-metrics-urls`: metrics and health alone
/// @param tls for the URLs that say `https` or `unixs`
/// @param limits of every connection
/// @param web of HTTP
/// @param reuse what a new socket may share with others
/// @param eventLoops the number of network threads
public record PortOptions(
    List<PortUrl> clientUrls,
    List<PortUrl> httpUrls,
    List<PortUrl> metricsUrls,
    Optional<PortTlsOptions> tls,
    ConnectionLimits limits,
    WebRules web,
    SocketReuse reuse,
    int eventLoops) {
  /// `--socket-reuse-port` and `--socket-reuse-address`.
  public enum SocketReuse {
    NONE,
    ADDRESS,
    PORT,
    BOTH;

    /// {@return whether an address that was just left may be taken again}
    public boolean ofAddress() {
      return this == ADDRESS || this == BOTH;
    }

    /// {@return whether another process may listen at the same port}
    public boolean ofPort() {
      return this == PORT || this == BOTH;
    }
  }

  public PortOptions {
    clientUrls = List.copyOf(clientUrls);
    httpUrls = List.copyOf(httpUrls);
    metricsUrls = List.copyOf(metricsUrls);
    if (eventLoops < 1) {
      throw new IllegalArgumentException("event loops: expected at least 1, found " + eventLoops);
    }
  }

  /// {@return one plain or TLS port with etcd's defaults}
  public static PortOptions of(PortUrl url, Optional<PortTlsOptions> tls) {
    return new PortOptions(
        List.of(url),
        List.of(),
        List.of(),
        tls,
        ConnectionLimits.defaults(),
        WebRules.open(),
        SocketReuse.NONE,
        defaultEventLoops());
  }

  /// {@return a number of network threads that suits this machine}
  public static int defaultEventLoops() {
    return Math.clamp(Runtime.getRuntime().availableProcessors(), 1, 4);
  }

  /// {@return the same with other limits}
  public PortOptions withLimits(ConnectionLimits other) {
    return new PortOptions(clientUrls, httpUrls, metricsUrls, tls, other, web, reuse, eventLoops);
  }

  /// {@return the same with other rules for the web}
  public PortOptions withWeb(WebRules other) {
    return new PortOptions(
        clientUrls, httpUrls, metricsUrls, tls, limits, other, reuse, eventLoops);
  }

  /// {@return the same with more ports}
  public PortOptions with(List<PortUrl> http, List<PortUrl> metrics) {
    return new PortOptions(clientUrls, http, metrics, tls, limits, web, reuse, eventLoops);
  }
}
