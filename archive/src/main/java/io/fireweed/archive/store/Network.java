package io.fireweed.archive.store;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.net.tls.CertificateTrust;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/// The way to servers over HTTP: whom to trust, and which proxy to take.
final class Network {
  private final Variables variables;
  private final Optional<ServerAddress> endpoint;
  private final CertificateTrust trust;
  private final Duration timeout;
  private Optional<SSLSocketFactory> sockets = Optional.empty();

  /// @param endpoint the one server that is asked, if it was named
  /// @param authorities a PEM file of the only ones to trust; else those of the machine count
  Network(
      Variables variables,
      Optional<ServerAddress> endpoint,
      Optional<String> authorities,
      Duration timeout) {
    this.variables = variables;
    this.endpoint = endpoint;
    this.timeout = timeout;
    CertificateTrust chains =
        authorities
            .map(Network::trusting)
            .orElseGet(() -> CertificateTrust.ofSystem(variables.values()));
    this.trust =
        endpoint
            .filter(server -> !server.isOrdinary())
            .map(server -> chains.expecting(server.host()))
            .orElse(chains);
  }

  private static CertificateTrust trusting(String file) {
    try {
      return CertificateTrust.read(Optional.of(Path.of(file)));
    } catch (IOException | GeneralSecurityException e) {
      throw new RefusedException(
          file + ": expected a readable PEM file of certificates, found none", e);
    }
  }

  SSLContext tls() {
    try {
      return trust.context(List.of());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK has no TLS", e);
    }
  }

  /// Connections are used again only with the same factory.
  private synchronized SSLSocketFactory sockets() {
    sockets = sockets.or(() -> Optional.of(tls().getSocketFactory()));
    return sockets.orElseThrow();
  }

  ProxySetting proxy(URI uri) {
    return ProxySetting.of(
        endpoint.filter(server -> !server.isOrdinary()).orElseGet(() -> ServerAddress.of(uri)),
        variables);
  }

  /// {@return a request that is not sent yet}
  HttpURLConnection connect(URI uri) {
    return connect(uri, proxy(uri));
  }

  HttpURLConnection connect(URI uri, ProxySetting way) {
    try {
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(way.proxy());
      connection.setReadTimeout((int) timeout.toMillis());
      if (connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(sockets());
        if (way.login().isPresent()) {
          secure.setAuthenticator(way.authenticator());
        }
      } else {
        way.findAuthorization()
            .ifPresent(value -> connection.setRequestProperty("Proxy-Authorization", value));
      }
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
