package io.fireweed.restore.plan;

import io.fireweed.client.Endpoint;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A host and a port. The host is in lower case, so that plans can compare addresses and use them
/// in file names.
public record Address(String host, int port) {
  /// {@return the address in a URL or in `host:port`; nothing for a Unix socket or any other text}
  public static Optional<Address> find(String text) {
    try {
      return text.contains(":") ? find(Endpoint.parse(text.strip())) : Optional.empty();
    } catch (IllegalArgumentException odd) {
      return Optional.empty();
    }
  }

  public static Optional<Address> find(Endpoint endpoint) {
    return Optional.of(new Address(endpoint.host().toLowerCase(Locale.ROOT), endpoint.port()))
        .filter(address -> address.port > 0);
  }

  public static List<Address> all(Collection<String> urls) {
    return urls.stream().flatMap(url -> find(url).stream()).toList();
  }

  /// {@return whether the two differ at most by a final dot, or in how an IPv6 address is written}
  public boolean isSameAs(Address other) {
    return port == other.port && plainHost().equals(other.plainHost());
  }

  private String plainHost() {
    try {
      return host.startsWith("[")
          ? InetAddress.ofLiteral(host).getHostAddress()
          : host.replaceFirst("\\.$", "");
    } catch (IllegalArgumentException malformed) {
      return host;
    }
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
