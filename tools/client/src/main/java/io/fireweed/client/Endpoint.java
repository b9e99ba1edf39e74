package io.fireweed.client;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.UrlParts;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Where a member listens for clients, printed as etcd prints it: `http://127.0.0.1:2379`.
///
/// @param host a host; of the two local transports the path of a socket
/// @param port 0 of the two local transports
public record Endpoint(Transport transport, String host, int port) {
  private static final int PORT_DEFAULT = 2379;
  private static final int PORT_MAX = 65_535;
  private static final String SCHEME_END = "://";

  /// What is between client and member.
  public enum Transport {
    PLAIN("http"),
    TLS("https"),
    /// A socket of this machine.
    LOCAL("unix"),
    /// A socket of this machine, encrypted.
    LOCAL_TLS("unixs");

    private final String scheme;

    Transport(String scheme) {
      this.scheme = scheme;
    }

    /// {@return whether the connection is encrypted}
    public boolean isEncrypted() {
      return this == TLS || this == LOCAL_TLS;
    }

    boolean isLocal() {
      return this == LOCAL || this == LOCAL_TLS;
    }
  }

  public Endpoint {
    if (host.isEmpty() || (transport.isLocal() ? port != 0 : port < 1 || port > PORT_MAX)) {
      throw new IllegalArgumentException("endpoint " + host + ":" + port + ": no such address");
    }
  }

  /// {@return the endpoint written as `host:port`, `http://host:port`, `https://host:port`,
  /// `unix:///path` or `unixs:///path`}
  ///
  /// @throws IllegalArgumentException when the text is something else
  public static Endpoint parse(String text) {
    String url = text.contains(SCHEME_END) ? text : "http://" + text;
    Transport transport = transport(text, url.substring(0, url.indexOf(SCHEME_END)));
    if (transport.isLocal()) {
      String path = url.substring(url.indexOf(SCHEME_END) + SCHEME_END.length());
      if (path.isEmpty()) {
        throw new IllegalArgumentException("endpoint " + text + ": expected the path of a socket");
      }
      return new Endpoint(transport, path, 0);
    }
    try {
      UrlParts parts = UrlParts.of(url);
      String host = parts.hostName();
      if (host.isEmpty() || (host.indexOf(':') >= 0 && !host.startsWith("["))) {
        throw new IllegalArgumentException("endpoint " + text + ": expected host:port");
      }
      String port = parts.port();
      return new Endpoint(transport, host, port.isEmpty() ? PORT_DEFAULT : Integer.parseInt(port));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("endpoint " + text + ": no such port", e);
    } catch (RefusedException e) {
      throw new IllegalArgumentException("endpoint " + text + ": " + e.getMessage(), e);
    }
  }

  /// {@return the same as [#parse], but refuses what that would drop or misread} That is a login, a
  /// second URL behind a slash, and a port alone, which resolvers read as an IPv4 address.
  public static Endpoint parseTyped(String text) {
    if (text.contains("@") && !text.matches("(?i)unixs?://.*")) {
      throw new IllegalArgumentException("an endpoint cannot carry a login");
    }
    Endpoint endpoint = parse(text);
    if (!endpoint.transport.isLocal()
        && (text.matches("(?s).*[\\s;=].*") || endpoint.host.matches("[1-9]\\d{0,4}"))) {
      throw new IllegalArgumentException(
          "endpoint " + text + ": expected host:port, with commas between several");
    }
    return endpoint;
  }

  private static Transport transport(String text, String scheme) {
    for (Transport transport : Transport.values()) {
      if (transport.scheme.equals(scheme.toLowerCase(Locale.ROOT))) {
        return transport;
      }
    }
    throw new IllegalArgumentException(
        "endpoint " + text + ": expected http, https, unix or unixs, found " + scheme);
  }

  /// {@return whether its host stands for every address of a machine, as `0.0.0.0` does}
  public boolean isWildcard() {
    return host.matches("0\\.0\\.0\\.0|\\[[0:]+]");
  }

  /// {@return whether its host leads each caller to its own machine}
  public boolean isLoopback() {
    return isWildcard() || host.matches("(?i)localhost|127\\.[\\d.]+|\\[[0:]+:1]");
  }

  public Endpoint atHost(String other) {
    return new Endpoint(transport, other, port);
  }

  @Override
  public String toString() {
    return transport.scheme + SCHEME_END + host + (transport.isLocal() ? "" : ":" + port);
  }

  // Written out: linking the generated ones costs every call of a tool 10 ms.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Endpoint that
        && transport == that.transport
        && host.equals(that.host)
        && port == that.port;
  }

  @Override
  public int hashCode() {
    return Objects.hash(transport, host, port);
  }
}
