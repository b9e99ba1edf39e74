package io.fireweed.server.proxy;

import io.fireweed.net.PortUrl;
import io.fireweed.net.port.PortOptions;
import io.fireweed.server.config.BadSettingException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Everything that a gRPC proxy is told.
///
/// @param ports where it listens
/// @param namespace what stands before every key, empty for nothing
public record ProxyOptions(
    PortOptions ports,
    Dialling dialling,
    Advertising advertising,
    String namespace,
    Set<Extra> extras) {
  /// What is off unless it is asked for.
  public enum Extra {
    ORDERED_READS,
    CALL_LOG,
    IDLE_PINGS
  }

  /// How members are reached.
  ///
  /// @param endpoints all with TLS or all without
  /// @param syncInterval how often they are replaced by the members' client URLs, zero for never
  /// @param pingAfter zero for never
  public record Dialling(
      List<PortUrl> endpoints,
      UpstreamTls tls,
      Duration syncInterval,
      Duration pingAfter,
      Duration pingTimeout,
      int maxSendBytes,
      int maxReceiveBytes) {
    public Dialling {
      endpoints = List.copyOf(endpoints);
      if (endpoints.stream().map(PortUrl::scheme).distinct().count() != 1) {
        throw new BadSettingException(
            "--endpoints: expected all http or all https, found " + endpoints);
      }
    }
  }

  /// What the list of members shows.
  ///
  /// @param address of this proxy; empty to show the cluster's members
  /// @param prefix under which proxies register, empty if this one does not
  public record Advertising(String address, String prefix, long ttlSeconds) {}

  public ProxyOptions {
    extras = Set.copyOf(extras);
  }
}
