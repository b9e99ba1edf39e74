package io.fireweed.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.peers.HostNames;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("server")
class BootstrapRulesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "b=http://127.0.0.1:1 | couldn't find local name \"a\" in the initial cluster configuration",
        "a=http://127.0.0.1:3 | --initial-cluster has a=http://127.0.0.1:3 but missing from"
            + " --initial-advertise-peer-urls=http://127.0.0.1:1 (resolved urls:"
            + " \"http://127.0.0.1:1\" != \"http://127.0.0.1:3\")",
        "a=http://127.0.0.1:1,b=http://127.0.0.1:1 |"
            + " initial cluster a=http://127.0.0.1:1,b=http://127.0.0.1:1 has duplicate url",
        "a=http://127.0.0.1:1,a=http://127.0.0.1:2 | --initial-cluster has a=http://127.0.0.1:2 but"
            + " missing from --initial-advertise-peer-urls=http://127.0.0.1:1"
            + " (len([\"http://127.0.0.1:1\"]) !="
            + " len([\"http://127.0.0.1:1\" \"http://127.0.0.1:2\"]))",
      })
  void aListThatContradictsTheMemberIsRefusedInEtcdsWords(String list, String message) {
    MemberConfig config =
        MemberConfig.of(
            "--name=a",
            "--initial-advertise-peer-urls=http://127.0.0.1:1",
            "--initial-cluster=" + list);
    assertThatThrownBy(() -> BootstrapRules.beginning(config, Optional::of)).hasMessage(message);
  }

  @Test
  void aNameAndItsAddressAreTheSame() {
    HostNames names = host -> Optional.of("m1.example".equals(host) ? "127.0.0.1" : host);
    MemberConfig config =
        MemberConfig.of(
            "--name=a",
            "--initial-advertise-peer-urls=http://127.0.0.1:1",
            "--initial-cluster=a=http://m1.example:1");
    assertThat(BootstrapRules.beginning(config, names)).hasToString("a=http://m1.example:1");
  }

  @Test
  void anAddressThatCannotBeIsRefusedAtOnce() {
    assertThatThrownBy(() -> MemberConfig.of("--initial-cluster=a"))
        .hasMessage(
            "error setting up initial cluster: URL scheme must be http, https, unix, or unixs: ");
  }
}
