package io.fireweed.net.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificates of a port. Before every handshake it is looked whether a file has changed; then
/// all are read anew. Files that cannot be used are told, and what was read before stays in use.
public final class PortCertificates {
  /// What ALPN calls HTTP/2.
  public static final String HTTP2 = "h2";

  private static final String HTTP1 = "http/1.1";

  private static final Logger LOG = LoggerFactory.getLogger(PortCertificates.class);

  private final PortTlsOptions options;
  private final List<Path> files;
  private List<FileStamp> stamps;
  private SslContext context;

  private PortCertificates(
      PortTlsOptions options, List<Path> files, List<FileStamp> stamps, SslContext context) {
    this.options = options;
    this.files = files;
    this.stamps = stamps;
    this.context = context;
  }

  /// Reads all files.
  ///
  /// @throws IOException if one cannot be read, or is not what it should be
  public static PortCertificates open(PortTlsOptions options) throws IOException {
    List<Path> files = new ArrayList<>(List.of(options.certificate(), options.key()));
    options.trustedCas().ifPresent(files::add);
    options.crl().ifPresent(files::add);
    List<FileStamp> stamps = FileStamp.of(files);
    return new PortCertificates(options, List.copyOf(files), stamps, read(options));
  }

  /// {@return what the next handshake uses}
  public synchronized SslContext current() {
    List<FileStamp> now = FileStamp.of(files);
    if (!now.equals(stamps)) {
      stamps = now;
      try {
        context = read(options);
        LOG.atInfo()
            .addKeyValue("cert-file", options.certificate())
            .addKeyValue("key-file", options.key())
            .log("reloaded TLS certificates");
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("cert-file", options.certificate())
            .addKeyValue("key-file", options.key())
            .addKeyValue("error", e.getMessage())
            .log("failed to reload TLS certificates; the earlier ones stay in use");
      }
    }
    return context;
  }

  private static SslContext read(PortTlsOptions options) throws IOException {
    try {
      PrivateKey key = PemFiles.privateKey(options.key());
      SslContextBuilder builder =
          SslContextBuilder.forServer(
                  key, PemFiles.chain(options.certificate(), key).toArray(X509Certificate[]::new))
              .sslProvider(SslProvider.JDK)
              .protocols(options.versions())
              .applicationProtocolConfig(
                  new ApplicationProtocolConfig(
                      Protocol.ALPN,
                      SelectorFailureBehavior.NO_ADVERTISE,
                      SelectedListenerFailureBehavior.ACCEPT,
                      HTTP1,
                      HTTP2));
      if (!options.cipherSuites().isEmpty()) {
        builder.ciphers(
            SpokenSuites.of(options.cipherSuites(), options.versions()),
            SupportedCipherSuiteFilter.INSTANCE);
      }
      if (options.trustedCas().isPresent()) {
        builder
            .clientAuth(ClientAuth.REQUIRE)
            .trustManager(
                CertificateTrust.read(options.trustedCas())
                    .refusing(options.crl())
                    .allowing(options.allowedHostnames(), List.of()));
      }
      return builder.build();
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(
          "cannot use " + options.certificate() + " and its key: " + e.getMessage(), e);
    }
  }
}
