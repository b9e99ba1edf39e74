package io.fireweed.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Fault;
import io.grpc.Status;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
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

  @Test
  void aConnectionThatTheOtherSideClosesIsToldInWords() {
    ClosedChannelException inHandshake = new ClosedChannelException();
    for (Status status :
        List.of(
            Status.UNAVAILABLE.withDescription("Network closed for unknown reason"),
            Status.UNKNOWN.withDescription("channel closed").withCause(inHandshake),
            Status.UNAVAILABLE
                .withDescription("io exception\nChannel Pipeline: [SslHandler#0]")
                .withCause(new SocketException("Connection reset")),
            Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new IOException("Broken pipe")))) {
      assertThat(CallFaults.reason(status))
          .isEqualTo("the connection was closed by the member, or by a balancer in front of it");
    }
  }
}
