package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.fixtures.Authority;
import io.fireweed.recovery.certificates.CertificateReport;
import io.fireweed.recovery.certificates.CertificateUse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class CertificateWatchTest {
  private final CertificateWatch watch = new CertificateWatch(_ -> {});

  @Test
  void aKeyThatIsRenewedBeforeItsCertificateIsNoWarningUnlessThatLasts(@TempDir Path folder) {
    Authority authority = Authority.create(folder, "ca");
    Authority.Identity old = authority.issue("member");
    Authority.Identity next = authority.issue("member");
    assertThat(look(old.certificateFile(), next.keyFile())).isEmpty();
    assertThat(look(next.certificateFile(), next.keyFile())).isEmpty();
    assertThat(look(old.certificateFile(), next.keyFile())).isEmpty();
    assertThat(look(old.certificateFile(), next.keyFile()))
        .map(EtcdWarning::text)
        .containsExactly(
            "the key " + next.keyFile() + " does not belong to " + old.certificateFile());
  }

  private List<EtcdWarning> look(Path certificate, Path key) {
    watch.note(
        CertificateReport.of(
            List.of(
                new CertificateUse(
                    CertificateUse.Role.ETCD_TO_PEERS,
                    CertificateUse.Issuer.OPERATOR,
                    certificate,
                    Optional.of(key),
                    Optional.empty())),
            Instant.now()));
    return watch.into(RepositoryFacts.nothing("prod", "file:/repo")).warnings();
  }
}
