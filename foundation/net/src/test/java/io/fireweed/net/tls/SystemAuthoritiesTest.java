package io.fireweed.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Authority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("formats")
class SystemAuthoritiesTest {
  @TempDir Path root;

  private X509Certificate put(String path) throws IOException {
    Authority authority = Authority.create(root, path.replaceAll("\\W", ""));
    Files.createDirectories(root.resolve(path).getParent());
    Files.move(authority.certificateFile(), root.resolve(path));
    return authority.certificate();
  }

  private Optional<List<X509Certificate>> find(Map<String, String> environment)
      throws CertificateException {
    return SystemAuthorities.find(environment, root, root.resolve("runtime"));
  }

  @Test
  void theMachinesOwnGoBeforeThePublicListAndThatBeforeTheRuntimes() throws Exception {
    assertThat(find(Map.of())).isEmpty();
    X509Certificate ofMozilla = put("runtime/lib/security/public-authorities.pem");
    assertThat(find(Map.of())).contains(List.of(ofMozilla));
    X509Certificate bundled = put("etc/pki/tls/certs/ca-bundle.crt");
    X509Certificate dropped = put("etc/ssl/certs/company.pem");
    Files.writeString(
        root.resolve("etc/ssl/certs/odd"),
        "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
    assertThat(find(Map.of()).orElseThrow()).containsExactlyInAnyOrder(bundled, dropped);
  }

  @Test
  void aFileThatNotepadSavedCounts() throws Exception {
    X509Certificate named = put("one.pem");
    Path file = root.resolve("one.pem");
    Files.writeString(file, Files.readString(file).replace("\n", "\r\n"), StandardCharsets.UTF_16);
    assertThat(find(Map.of("SSL_CERT_FILE", file.toString()))).contains(List.of(named));
  }

  @Test
  void theVariablesTakeThePlaceOfBundleAndFolders() throws Exception {
    put("etc/ssl/certs/ca-certificates.crt");
    List<X509Certificate> named = List.of(put("one.pem"), put("a/two.pem"), put("b/three.pem"));
    assertThat(
            find(
                Map.of(
                    "SSL_CERT_FILE",
                    root + "/one.pem",
                    "SSL_CERT_DIR",
                    root + "/a:" + root + "/b")))
        .contains(named);
    assertThatThrownBy(
            () -> find(Map.of("SSL_CERT_FILE", root + "/gone", "SSL_CERT_DIR", root + "/gone")))
        .hasMessageContaining("SSL_CERT_FILE");
  }
}
