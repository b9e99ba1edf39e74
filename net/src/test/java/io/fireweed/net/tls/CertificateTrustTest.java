package io.fireweed.net.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.TestAuthority;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateTrustTest {
  private static final String KIND = "ECDHE_ECDSA";

  @TempDir Path directory;

  @Test
  void aServerIsBelievedByItsOwnNameAlone() throws Exception {
    TestAuthority authority = TestAuthority.create(directory, "ca");
    Path issued = authority.member("m1", "m1", "IP:127.0.0.1").certificate();
    X509Certificate[] chain = PemFiles.certificates(issued).toArray(X509Certificate[]::new);
    CertificateTrust trust = CertificateTrust.read(Optional.of(authority.certificate()));

    trust.expecting("127.0.0.1").checkServerTrusted(chain, KIND);

    assertThatThrownBy(() -> trust.expecting("stack_etcd_1").checkServerTrusted(chain, KIND))
        .hasMessageContaining("stack_etcd_1");
    CertificateTrust ofJdk = CertificateTrust.read(Optional.empty());
    assertThatThrownBy(() -> ofJdk.expecting("127.0.0.1").checkServerTrusted(chain, KIND))
        .hasMessageContaining("certification path");
  }
}
