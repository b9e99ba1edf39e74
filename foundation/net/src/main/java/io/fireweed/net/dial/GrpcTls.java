package io.fireweed.net.dial;

import io.fireweed.net.tls.AnyServerName;
import io.fireweed.net.tls.CertificateTrust;
import io.fireweed.net.tls.TlsFiles;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/// TLS for a channel of gRPC: whom it believes, what it shows, and the name that it greets with.
public final class GrpcTls {
  private GrpcTls() {}

  /// {@return what the files say now}
  public static SslContext read(TlsFiles files) throws IOException, GeneralSecurityException {
    SslContextBuilder builder = believing(files.readTrust());
    if (files.identity().isPresent()) {
      builder.keyManager(files.identity().get().read().getFirst());
    }
    SslContext context = builder.build();
    return files.serverName().map(name -> greeting(context, name)).orElse(context);
  }

  /// {@return TLS that asks `identity` at each handshake what to show}
  public static SslContext of(CertificateTrust trust, Optional<? extends KeyManager> identity)
      throws IOException {
    SslContextBuilder builder = believing(trust);
    identity.ifPresent(builder::keyManager);
    return builder.build();
  }

  private static SslContextBuilder believing(CertificateTrust trust) {
    return GrpcSslContexts.forClient().trustManager(trust);
  }

  private static SslContext greeting(SslContext context, String host) {
    return new DelegatingSslContext(context) {
      @Override
      protected void initEngine(SSLEngine engine) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(List.of(new AnyServerName(host)));
        engine.setSSLParameters(parameters);
      }
    };
  }
}
