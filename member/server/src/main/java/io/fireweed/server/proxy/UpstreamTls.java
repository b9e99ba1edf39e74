package io.fireweed.server.proxy;

import io.fireweed.format.pem.CertificateNames;
import io.fireweed.net.PortUrl;
import io.fireweed.net.dial.GrpcTls;
import io.fireweed.net.tls.CertificateTrust;
import io.fireweed.net.tls.TlsFiles.Proof;
import io.fireweed.server.config.BadSettingException;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// TLS towards members: whom to believe, and what to show.
public final class UpstreamTls {
  private static final int HANDSHAKE_MILLIS = 5000;

  private final CertificateTrust trust;
  private final Optional<ProxyIdentity> identity;
  private final Proof proof;
  private final SSLSocketFactory sockets;

  /// @param authority the JDK's own set when absent
  /// @throws IOException if a file cannot be read, or is not what it should be
  public UpstreamTls(
      Optional<Path> authority, Optional<Path> certificate, Optional<Path> key, Proof proof)
      throws IOException {
    if (certificate.isPresent() != key.isPresent()) {
      throw new BadSettingException("--cert and --key must both be present");
    }
    this.proof = proof;
    try {
      trust =
          proof == Proof.SKIPPED ? CertificateTrust.inAnybody() : CertificateTrust.read(authority);
      identity =
          key.isEmpty()
              ? Optional.empty()
              : Optional.of(new ProxyIdentity(certificate.orElseThrow(), key.get()));
      sockets = trust.context(List.copyOf(identity.stream().toList())).getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Does not take the word of DNS that an endpoint belongs to a domain.
  ///
  /// @throws IOException unless it shows a trusted certificate for `domain`
  public void requireOf(String domain, PortUrl endpoint) throws IOException {
    if (!endpoint.scheme().secure()) {
      throw new IOException(endpoint + " is insecure");
    }
    try (Socket raw = new Socket(Proxy.NO_PROXY)) {
      raw.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), HANDSHAKE_MILLIS);
      raw.setSoTimeout(HANDSHAKE_MILLIS);
      try (SSLSocket socket =
          (SSLSocket) sockets.createSocket(raw, domain, endpoint.port(), true)) {
        socket.startHandshake();
        CertificateNames.require(
            (X509Certificate) socket.getSession().getPeerCertificates()[0], domain);
      }
    } catch (CertificateException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  Optional<String> commonName() {
    return identity.flatMap(ProxyIdentity::commonName);
  }

  SslContext forGrpc() throws IOException {
    return GrpcTls.of(trust, identity);
  }

  void secure(HttpsURLConnection connection) {
    connection.setSSLSocketFactory(sockets);
    if (proof == Proof.SKIPPED) {
      connection.setHostnameVerifier((_, _) -> true);
    }
  }
}
