package io.fireweed.net.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/// The PEM files of one who calls over TLS.
///
/// @param authority certificates that may have signed the server's; the JDK's own set when absent
/// @param identity what this client shows, when servers ask for a client certificate
/// @param proof whether a server must prove who it is
/// @param serverName that its certificate must be for; the name that was dialled when absent
public record TlsFiles(
    Optional<Path> authority,
    Optional<Identity> identity,
    Proof proof,
    Optional<String> serverName) {
  /// What is asked of a server.
  public enum Proof {
    /// A certificate of a trusted signer, for the name that was dialled.
    ASKED,
    /// Nothing: whoever answers is believed.
    SKIPPED
  }

  /// A certificate and its key: PKCS#8, PKCS#1 or SEC1.
  public record Identity(Path certificate, Path key) {
    /// {@return it as the JDK shows it}
    public List<KeyManager> read() throws IOException, GeneralSecurityException {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      char[] noPassword = new char[0];
      PrivateKey found = PemFiles.privateKey(key);
      // The store never leaves this call, and the usual 10,000 rounds would delay every connection.
      store.setEntry(
          "own",
          new KeyStore.PrivateKeyEntry(
              found, PemFiles.chain(certificate, found).toArray(X509Certificate[]::new)),
          new KeyStore.PasswordProtection(
              noPassword, "PBEWithHmacSHA256AndAES_128", new PBEParameterSpec(new byte[16], 1)));
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, noPassword);
      return List.of(factory.getKeyManagers());
    }
  }

  /// Files for a server that must prove who it is.
  public TlsFiles(Optional<Path> authority, Optional<Identity> identity) {
    this(authority, identity, Proof.ASKED, Optional.empty());
  }

  public TlsFiles(Optional<Path> authority, Optional<Identity> identity, Proof proof) {
    this(authority, identity, proof, Optional.empty());
  }

  /// {@return trust in the JDK's certificates, no client certificate}
  public static TlsFiles system() {
    return new TlsFiles(Optional.empty(), Optional.empty());
  }

  /// {@return trust in the certificates of one file only, no client certificate}
  public static TlsFiles trusting(Path authority) {
    return new TlsFiles(Optional.of(authority), Optional.empty());
  }

  /// {@return the same trust, with a client certificate}
  public TlsFiles withIdentity(Path certificate, Path key) {
    return new TlsFiles(authority, Optional.of(new Identity(certificate, key)), proof, serverName);
  }

  /// {@return the same, believing whoever answers}
  public TlsFiles withoutProof() {
    return new TlsFiles(authority, identity, Proof.SKIPPED, serverName);
  }

  /// {@return the same for servers with a certificate for `name`, whatever was dialled}
  public TlsFiles withServerName(String name) {
    return new TlsFiles(authority, identity, proof, Optional.of(name));
  }

  /// {@return which servers are believed}
  public CertificateTrust readTrust() throws IOException, GeneralSecurityException {
    if (proof == Proof.SKIPPED) {
      return CertificateTrust.inAnybody();
    }
    CertificateTrust trust = CertificateTrust.read(authority);
    return serverName.map(trust::expecting).orElse(trust);
  }

  /// {@return all of it for a client of the JDK}
  public SSLContext readContext() throws IOException, GeneralSecurityException {
    return readTrust().context(identity.isPresent() ? identity.get().read() : List.of());
  }
}
