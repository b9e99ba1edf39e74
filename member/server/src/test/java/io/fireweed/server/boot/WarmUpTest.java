package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class WarmUpTest {
  @Test
  void everyCallIsAnswered() throws Exception {
    assertThat(new WarmUp().run(Duration.ofMinutes(2))).isTrue();
  }
}
