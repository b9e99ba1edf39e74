package io.fireweed.net.port;

import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the log of TLS handshakes that failed.
///
/// @param endpoint `client` or `peer`
record RejectedConnections(String endpoint) {
  private static final Logger LOG = LoggerFactory.getLogger(RejectedConnections.class);

  /// @param host that the client called, empty if it did not say
  void log(Channel channel, String host, Throwable cause) {
    // An API server opens dozens of connections at its start, and drops those that it does not
    // need.
    (cause instanceof ClosedChannelException ? LOG.atDebug() : LOG.atWarn())
        .addKeyValue("remote-addr", addressOf(channel))
        .addKeyValue("server-name", host)
        .addKeyValue("error", words(cause))
        .log("rejected connection on " + endpoint + " endpoint");
  }

  private static String addressOf(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress inet && inet.getAddress() != null
        ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
        : String.valueOf(channel.remoteAddress());
  }

  private static String words(Throwable cause) {
    if (cause instanceof ClosedChannelException) {
      return "EOF";
    }
    if (cause instanceof NotSslRecordException) {
      return "tls: first record does not look like a TLS handshake";
    }
    Throwable deepest = cause;
    for (int depth = 0; depth < 8 && deepest.getCause() != null; depth++) {
      deepest = deepest.getCause();
    }
    return String.valueOf(deepest.getMessage());
  }
}
