package io.fireweed.recovery.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Finding;
import io.fireweed.restore.plan.Peer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class UnlistedMembersTest {
  /// k0s advertises only 127.0.0.1.
  @ParameterizedTest
  @CsvSource({
    "https://m2:2379, https://10.0.0.2:2380, https://m2:2379, false",
    "http://0.0.0.0:2379, https://10.0.0.2:2380, http://10.0.0.2:2379, false",
    "http://[::]:4001, http://[fd00::2]:2380, http://[fd00::2]:4001, false",
    "http://0.0.0.0:2379, http://0.0.0.0:2380, http://0.0.0.0:2379, false",
    "http://127.0.0.1:22379, http://127.0.0.1:22380, http://127.0.0.1:22379, false",
    "https://127.0.0.1:2379, https://10.0.0.2:2380, https://10.0.0.2:2379, true"
  })
  void theHintNamesAnAddressOfThatMember(
      String advertised, String peer, String toAdd, boolean namesTheCause) {
    Finding flaw =
        UnlistedMembers.flaw(List.of(new Peer("m2", 2, List.of(peer), List.of(advertised))));

    assertThat(flaw.hint().text()).endsWith("add [" + toAdd + "]");
    assertThat(flaw.message().contains("lead every caller to its own machine"))
        .isEqualTo(namesTheCause);
  }
}
