package io.fireweed.format.pem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The files were made by openssl: `everything.pem` holds the words of `-text`, parameters, a key,
/// the certificate of its authority, and only then its own.
@Tag("formats")
class PemTest {
  private static byte[] file(String name) throws IOException {
    try (InputStream in = PemTest.class.getResourceAsStream(name)) {
      return Objects.requireNonNull(in).readAllBytes();
    }
  }

  private static String text(String name) {
    try {
      return new String(file(name), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /// The same file as editors, mails and Windows leave it.
  static Stream<byte[]> formsOfEverything() {
    String text = text("everything.pem");
    Charset latin = StandardCharsets.ISO_8859_1;
    return Stream.of(
        text.getBytes(latin),
        text.replace("\n", "\r\n").getBytes(latin),
        ("\u00EF\u00BB\u00BF" + text).getBytes(latin),
        ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE),
        ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16BE),
        text.indent(4).getBytes(latin),
        text.replace("\n", " \n").getBytes(latin));
  }

  @ParameterizedTest
  @MethodSource("formsOfEverything")
  void oneFileMayHoldEverything(byte[] file) throws GeneralSecurityException {
    Pem pem = Pem.parse(file);
    PrivateKey key = pem.privateKey();
    assertThat(key.getAlgorithm()).isEqualTo("EC");
    assertThat(pem.certificates()).extracting(PemTest::name).containsExactly("authority", "member");
    assertThat(pem.chain(key)).extracting(PemTest::name).containsExactly("member", "authority");

    byte[] twice = Arrays.copyOf(file, 2 * file.length);
    System.arraycopy(file, 0, twice, file.length, file.length);
    assertThat(Pem.parse(twice).chain(key)).isEqualTo(pem.chain(key));
  }

  private static String name(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName().substring("CN=".length());
  }

  /// PKCS#1, PKCS#8 and Ed25519, and each under the wrong label, as etcd takes them.
  @Test
  void everyFormOfAKeyIsRead() throws GeneralSecurityException {
    List<String> algorithms =
        Stream.of(text("keys.pem").split("(?<=-----)\n(?=-----BEGIN)"))
            .flatMap(one -> Stream.of(one, one.replaceAll("(BEGIN|END) (RSA )?P", "$1 EC P")))
            .map(one -> Pem.parse(one.getBytes(StandardCharsets.US_ASCII)))
            .map(pem -> {
              try {
                return pem.privateKey().getAlgorithm();
              } catch (GeneralSecurityException e) {
                throw new AssertionError(e);
              }
            })
            .toList();
    assertThat(algorithms).containsExactly("RSA", "RSA", "RSA", "RSA", "EdDSA", "EdDSA");

    Pem open = Pem.parse(text("public.pem").getBytes(StandardCharsets.US_ASCII));
    assertThat(open.publicKey().getAlgorithm()).isEqualTo("RSA");
    Pem certificate = Pem.parse(text("everything.pem").getBytes(StandardCharsets.ISO_8859_1));
    assertThat(certificate.publicKey().getAlgorithm()).isEqualTo("EC");
  }

  @ParameterizedTest
  @ValueSource(strings = {"encrypted-pkcs1.pem", "encrypted-pkcs8.pem"})
  void anEncryptedKeySaysSo(String name) throws IOException {
    Pem pem = Pem.parse(file(name));
    assertThatThrownBy(pem::privateKey)
        .hasMessageContaining("the private key is encrypted")
        .hasMessageContaining("openssl pkey");
  }

  @Test
  void whatIsMissingIsToldWithWhatIsThere() throws IOException, GeneralSecurityException {
    Pem keys = Pem.parse(file("keys.pem"));
    assertThatThrownBy(keys::certificates)
        .hasMessage("expected a certificate, found RSA PRIVATE KEY, PRIVATE KEY");
    assertThatThrownBy(Pem.parse(new byte[0])::privateKey)
        .hasMessage("expected a private key, found nothing in PEM");
    String cut = text("public.pem").substring(0, 300);
    assertThatThrownBy(Pem.parse(cut.getBytes(StandardCharsets.US_ASCII))::privateKey)
        .hasMessageContaining("RSA PUBLIC KEY without its end");

    Pem everything = Pem.parse(file("everything.pem"));
    assertThatThrownBy(() -> everything.chain(keys.privateKey()))
        .hasMessageStartingWith("private key does not match public key");
  }

  @Test
  void aPastedCertificateIsNamedAndNotLeftOut() {
    String text = text("everything.pem");
    String pasted =
        text + text.replace("-----BEGIN", "\u2014\u2013BEGIN").replace("E-----", "E\u2014");
    assertThatThrownBy(Pem.parse(pasted.getBytes(StandardCharsets.UTF_8))::certificates)
        .hasMessageContainingAll("CERTIFICATE", "U+2014 EM DASH");
    assertThatThrownBy(Pem.parse(text.getBytes(StandardCharsets.UTF_16LE))::certificates)
        .hasMessageContaining("UTF-16 without a byte order mark");
  }

  @Test
  void aFileInDerIsTheOneThingAskedFor() throws IOException, GeneralSecurityException {
    X509Certificate certificate = Pem.parse(file("everything.pem")).certificates().getLast();
    assertThat(Pem.parse(certificate.getEncoded()).certificates()).containsExactly(certificate);
    PrivateKey key = Pem.parse(file("keys.pem")).privateKey();
    assertThat(Pem.parse(key.getEncoded()).privateKey()).isEqualTo(key);
  }

  @Test
  void everyCutIsRefusedOrRead() throws IOException {
    byte[] whole = file("keys.pem");
    for (int length = 0; length < whole.length; length += 7) {
      Pem pem = Pem.parse(Arrays.copyOf(whole, length));
      try {
        assertThat(pem.privateKey().getAlgorithm()).isEqualTo("RSA");
      } catch (GeneralSecurityException refused) {
        assertThat(refused).hasMessageStartingWith("expected a private key, found");
      }
    }
  }

  /// Names as Docker makes them, which the JDK's own check refuses to look at.
  @Test
  void aCertificateIsForItsNamesWhateverTheyAre() throws Exception {
    X509Certificate member = Pem.parse(file("everything.pem")).certificates().getLast();
    for (String host : List.of("stack_etcd_1", "STACK_etcd_1", "a.etcd_0.example", "127.0.0.1")) {
      CertificateNames.require(member, host);
    }
    for (String host : List.of("stack_etcd_2", "etcd_0.example", "a.b.etcd_0.example", "")) {
      assertThatThrownBy(() -> CertificateNames.require(member, host))
          .isInstanceOf(CertificateException.class)
          .hasMessage("x509: certificate is valid for stack_etcd_1, *.etcd_0.example, not " + host);
    }
  }
}
