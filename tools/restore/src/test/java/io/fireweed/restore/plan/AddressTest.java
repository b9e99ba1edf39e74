package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("restore")
class AddressTest {
  @ParameterizedTest
  @CsvSource({
    "M1.example.:2379, https://m1.example:2379, true",
    "[fd00:0::01]:1, http://[FD00::1]:1, true",
    "[fd00::2]:1, [fd00::1]:1, false",
    "m1:2379, m1:2380, false",
    "m1:2379, m1.example:2379, false"
  })
  void spellingsOfOneAddressAreTheSame(String one, String other, boolean isSame) {
    assertThat(Address.find(one).orElseThrow().isSameAs(Address.find(other).orElseThrow()))
        .isEqualTo(isSame);
  }
}
