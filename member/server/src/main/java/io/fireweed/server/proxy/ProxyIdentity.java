package io.fireweed.server.proxy;

import io.fireweed.net.tls.CommonNames;
import io.fireweed.net.tls.FileStamp;
import io.fireweed.net.tls.PemFiles;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate that is shown to members, read anew when its files have changed.
final class ProxyIdentity extends X509ExtendedKeyManager {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyIdentity.class);
  private static final String ALIAS = "proxy";

  private record Pair(PrivateKey key, List<X509Certificate> chain) {
    Optional<String> commonName() {
      return CommonNames.commonName(chain.getFirst());
    }
  }

  private final List<Path> files;
  private List<FileStamp> stamps;
  private volatile Pair pair;

  ProxyIdentity(Path certificate, Path key) throws IOException, GeneralSecurityException {
    files = List.of(certificate, key);
    stamps = FileStamp.of(files);
    pair = read(certificate, key);
  }

  private static Pair read(Path certificate, Path keyFile)
      throws IOException, GeneralSecurityException {
    PrivateKey key = PemFiles.privateKey(keyFile);
    return new Pair(key, PemFiles.chain(certificate, key));
  }

  Optional<String> commonName() {
    return pair.commonName();
  }

  private synchronized @Nullable String choose(String[] keyTypes) {
    List<FileStamp> now = FileStamp.of(files);
    if (!now.equals(stamps)) {
      stamps = now;
      try {
        Pair fresh = read(files.getFirst(), files.getLast());
        if (commonName().isEmpty() && fresh.commonName().isPresent()) {
          throw new GeneralSecurityException("cert has non empty Common Name");
        }
        pair = fresh;
      } catch (IOException | GeneralSecurityException e) {
        LOG.atWarn()
            .addKeyValue("error", e.getMessage())
            .log("failed to reload --cert and --key; the earlier ones stay in use");
      }
    }
    return List.of(keyTypes).contains(pair.key().getAlgorithm()) ? ALIAS : null;
  }

  @Override
  public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return choose(types);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] types, Principal[] issuers, SSLEngine engine) {
    return choose(types);
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return new String[0];
  }

  @Override
  public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return null;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return pair.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return pair.key();
  }
}
