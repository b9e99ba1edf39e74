package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Authority;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members of both kinds that show each other certificates, whoever calls and whoever leads.
@Tag("cluster")
@Tag("release")
class PeerTlsIT {
  @TempDir Path temporary;

  @ParameterizedTest
  @ValueSource(strings = {"GO_FROM_3_5"})
  void membersWithCertificatesFollowEachOther(@Kind.Named Kind etcd) {
    Authority authority = Authority.create(temporary, "peers");
    Authority.Identity member = authority.issue("member");
    try (Cluster cluster =
        Cluster.foundWithTls(
            temporary,
            List.of(etcd, OURS, OURS),
            "--peer-client-cert-auth",
            "--peer-trusted-ca-file=" + authority.certificateFile(),
            "--peer-cert-file=" + member.certificateFile(),
            "--peer-key-file=" + member.keyFile())) {
      for (Member leader : cluster.members().subList(0, 2)) {
        if (cluster.awaitLeader() != leader) {
          cluster.makeLeader(leader);
        }
        cluster.fill(leader.name() + "/", 100);
        assertThat(cluster.agree()).isGreaterThan(100);
      }
    }
  }
}
