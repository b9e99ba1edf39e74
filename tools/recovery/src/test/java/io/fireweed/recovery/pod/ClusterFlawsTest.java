package io.fireweed.recovery.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.probe.Network;
import io.fireweed.restore.plan.Peer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class ClusterFlawsTest {
  @ParameterizedTest
  @CsvSource({
    "etcd-0, OPEN,",
    "etcd-0, CLOSED,",
    "etcd-0, SILENT, MEMBER_NOT_READY",
    "etcd-4, OPEN,",
    "etcd-4, CLOSED, WRONG_MEMBERS",
    "etcd-4, SILENT, WRONG_MEMBERS"
  })
  void aVoterIsReportedIfNoPodCanSpeakForIt(String name, Network.Port port, Code expected) {
    Peer voter = new Peer(name, 1, List.of("http://a:2380"), List.of());

    assertThat(
            ClusterFlaws.findMemberWithoutPod(List.of("etcd-0"), Map.of(voter, port))
                .map(Finding::code))
        .isEqualTo(Optional.ofNullable(expected));
  }
}
