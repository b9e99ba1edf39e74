package io.fireweed.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Fault;
import io.grpc.Status;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class CallWordsTest {
  private static Fault failedBy(Throwable cause) {
    return CallFaults.of(
        "status",
        Endpoint.parse("https://a:2379"),
        Status.UNAVAILABLE.withCause(cause).asRuntimeException());
  }

  @Test
  void aSlowHandshakeIsNoDistrust() {
    assertThat(failedBy(new SslHandshakeTimeoutException("late")))
        .matches(CallWords::isSlowHandshake)
        .doesNotMatch(CallWords::isDistrusted);
    assertThat(failedBy(new SSLException("refused")))
        .matches(CallWords::isDistrusted)
        .doesNotMatch(CallWords::isSlowHandshake);
  }
}
