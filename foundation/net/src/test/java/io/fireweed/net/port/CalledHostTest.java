package io.fireweed.net.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("formats")
class CalledHostTest {
  private static final String HOST = "stack_etcd_1";

  private static byte[] greeting(List<SNIServerName> names) throws Exception {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setServerNames(names);
    client.setSSLParameters(parameters);
    ByteBuffer out = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), out);
    byte[] bytes = new byte[out.flip().remaining()];
    out.get(bytes);
    return bytes;
  }

  private static final class Name extends SNIServerName {
    Name() {
      super(StandardConstants.SNI_HOST_NAME, HOST.getBytes(StandardCharsets.US_ASCII));
    }
  }

  /// {@return the name after all bytes but the last `missing`, in two pieces}
  private static String nameIn(byte[] greeting, int cut, int missing) {
    CalledHost host = new CalledHost();
    EmbeddedChannel channel = new EmbeddedChannel(host);
    int end = greeting.length - missing;
    channel.writeInbound(Unpooled.wrappedBuffer(greeting, 0, cut));
    channel.writeInbound(Unpooled.wrappedBuffer(greeting, cut, end - cut));
    assertThat(channel.pipeline().get(CalledHost.class) == null).isEqualTo(missing == 0);
    int passed = 0;
    for (ByteBuf piece = channel.readInbound(); piece != null; piece = channel.readInbound()) {
      passed += piece.readableBytes();
      piece.release();
    }
    assertThat(passed).isEqualTo(end);
    channel.close();
    return host.name();
  }

  @Test
  void theHostThatAClientCallsIsReadAlong() throws Exception {
    byte[] greeting = greeting(List.of(new Name()));
    for (int cut = 1; cut < greeting.length; cut++) {
      assertThat(nameIn(greeting, cut, 0)).isEqualTo(HOST);
      assertThat(nameIn(greeting, 1, cut - 1)).isIn(HOST, "");
    }
    assertThat(nameIn(greeting(List.of()), 9, 0)).isEmpty();
    assertThat(nameIn("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII), 3, 1))
        .isEmpty();
  }
}
