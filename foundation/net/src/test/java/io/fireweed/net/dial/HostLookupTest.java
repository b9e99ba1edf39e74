package io.fireweed.net.dial;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("formats")
class HostLookupTest {
  @ParameterizedTest
  @CsvSource({
    "localhost, true",
    "127.0.0.1, true",
    "[::1], true",
    "a.example, true",
    "stack_etcd_1, false",
    "etcd-0.1, false",
    "node.7, false",
  })
  void namesThatTheJdkRefusesAreLookedUpByUs(String host, boolean ordinary) {
    assertThat(HostLookup.isOrdinary(host)).isEqualTo(ordinary);
  }
}
