package io.fireweed.net.port;

import io.fireweed.net.PortUrl;
import io.fireweed.net.http.HttpRoutes;
import io.fireweed.net.tls.PortCertificates;
import io.netty.channel.group.ChannelGroup;
import java.util.Optional;

/// What the handlers of one listening socket's connections need to know.
///
/// @param url where it listens
/// @param served what is served there
/// @param tls its certificates, if it speaks TLS
/// @param plainText whether it speaks without TLS too, if it has certificates
/// @param limits of every connection
/// @param web of HTTP
/// @param routes of HTTP
/// @param connections all that are open
/// @param rejected where refused handshakes are told
record PortSetup(
    PortUrl url,
    Served served,
    Optional<PortCertificates> tls,
    PlainText plainText,
    ConnectionLimits limits,
    WebRules web,
    HttpRoutes routes,
    ChannelGroup connections,
    RejectedConnections rejected) {
  /// What becomes of a client that begins without TLS where there are certificates.
  enum PlainText {
    REFUSED,
    /// The port is listed under `http` and under `https`.
    SERVED
  }

  /// What a port serves.
  enum Served {
    GRPC,
    HTTP,
    BOTH;

    boolean takesGrpc() {
      return this != HTTP;
    }

    boolean takesHttp() {
      return this != GRPC;
    }
  }
}
