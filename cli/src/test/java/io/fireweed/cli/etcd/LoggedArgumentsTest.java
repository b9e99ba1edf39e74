package io.fireweed.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class LoggedArgumentsTest {
  @Test
  void theLoginForDiscoveryStaysOutOfTheLog() {
    assertThat(
            Etcd.withoutSecrets(
                List.of("--discovery-user=a:b", "-discovery-password", "c", "--name=m1")))
        .containsExactly("--discovery-user=***", "-discovery-password", "***", "--name=m1");
  }
}
