package io.fireweed.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.rpc.StatusRequest;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// The name of a pod does not resolve while that pod is being replaced.
@Tag("tools")
@Tag("release")
@Isolated
class UnknownHostTest {
  /// Too long for DNS, so that no server is asked.
  private static final String HOST = "a".repeat(64) + ".invalid";

  @Test
  void theCallFailsAndNothingIsLogged() {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    StreamHandler handler = new StreamHandler(log, new SimpleFormatter());
    Logger.getLogger("").addHandler(handler);
    try (EtcdClient client = EtcdClient.open(ClientOptions.of("http://" + HOST + ":2379"))) {
      assertThatThrownBy(() ->
              client.askOnce(
                  client.endpoints().getFirst(),
                  Rpc.STATUS,
                  StatusRequest.getDefaultInstance(),
                  Duration.ofSeconds(30)))
          .hasMessageContaining(HOST);
    } finally {
      Logger.getLogger("").removeHandler(handler);
      handler.close();
    }

    assertThat(log.toString(UTF_8)).doesNotContain(HOST);
  }
}
