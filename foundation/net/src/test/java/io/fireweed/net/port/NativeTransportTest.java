package io.fireweed.net.port;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.channel.epoll.Epoll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("formats")
class NativeTransportTest {
  /// [EventLoops] would go on without it, as it does if the jars of Netty have different versions.
  @Test
  void epollCanBeLoaded() {
    assertThatCode(Epoll::ensureAvailability).doesNotThrowAnyException();
  }
}
