package io.fireweed.net.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Authority;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("formats")
class CertificateTrustTest {
  private static final String KIND = "ECDHE_ECDSA";

  @TempDir Path directory;

  @Test
  void aServerIsBelievedByItsOwnNameAlone() throws Exception {
    Authority authority = Authority.create(directory, "ca");
    Path issued = authority.issue("m1").certificateFile();
    X509Certificate[] chain = PemFiles.certificates(issued).toArray(X509Certificate[]::new);
    CertificateTrust trust = CertificateTrust.read(Optional.of(authority.certificateFile()));

    trust.expecting("127.0.0.1").checkServerTrusted(chain, KIND);

    assertThatThrownBy(() -> trust.expecting("stack_etcd_1").checkServerTrusted(chain, KIND))
        .hasMessageContaining("stack_etcd_1");
    CertificateTrust ofJdk = CertificateTrust.read(Optional.empty());
    assertThatThrownBy(() -> ofJdk.expecting("127.0.0.1").checkServerTrusted(chain, KIND))
        .hasMessageContaining("certification path");
  }
}
