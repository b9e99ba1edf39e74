package io.fireweed.net;

import java.util.Comparator;
import java.util.Set;

/// Where somebody listens, or is called: `http://10.0.0.1:2379`.
///
/// @param scheme what is spoken there, over what
/// @param host a name or an address, an IPv6 address without its brackets; of a unix socket all
///   that follows `//`, port and all
/// @param port 0 asks the system for a free one; of a unix socket unused
public record PortUrl(Scheme scheme, String host, int port) implements Comparable<PortUrl> {
  /// What is spoken at an address, over what.
  public enum Scheme {
    HTTP,
    HTTPS,
    /// HTTP over a unix socket.
    UNIX,
    /// HTTP over TLS over a unix socket.
    UNIXS;

    /// {@return whether TLS comes first}
    public boolean secure() {
      return this == HTTPS || this == UNIXS;
    }

    /// {@return whether it is a socket in the file system}
    public boolean local() {
      return this == UNIX || this == UNIXS;
    }

    @Override
    public String toString() {
      return switch (this) {
        case HTTP -> "http";
        case HTTPS -> "https";
        case UNIX -> "unix";
        case UNIXS -> "unixs";
      };
    }
  }

  /// The last number that a port can have.
  public static final int LARGEST_PORT = 65_535;

  public PortUrl {
    if (port < 0 || port > LARGEST_PORT) {
      throw new IllegalArgumentException("port " + port + " of " + host);
    }
  }

  /// {@return `host:port`, as a listening line of a log names it; of a unix socket its path}
  public String address() {
    if (scheme.local()) {
      return host;
    }
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }

  /// {@return whether a listener with this host accepts calls to all addresses of its machine}
  public boolean isWildcard() {
    return Set.of("", "0.0.0.0", "::").contains(host);
  }

  @Override
  public int compareTo(PortUrl other) {
    return Comparator.<PortUrl, String>comparing(PortUrl::toString).compare(this, other);
  }

  @Override
  public String toString() {
    return scheme + "://" + address();
  }
}
