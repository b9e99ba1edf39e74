package io.fireweed.store.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// Finds out what listens at an address, after a request there has failed. It sends no secret.
record PortProbe(String host, int port, Duration timeout) {
  boolean acceptsConnections() {
    try (Socket socket = new Socket()) {
      connect(socket);
      return true;
    } catch (IOException unreachable) {
      return false;
    }
  }

  /// A certificate that is not trusted shows TLS as well as a handshake that succeeds.
  boolean speaksTls(SSLSocketFactory sockets) {
    try (SSLSocket socket = (SSLSocket) sockets.createSocket()) {
      connect(socket);
      socket.startHandshake();
      return true;
    } catch (IOException failure) {
      return failure.getCause() instanceof CertificateException
          || String.valueOf(failure.getMessage()).contains("Received fatal alert");
    }
  }

  /// Status 400 does not count: Go's servers and nginx send it in the clear from a TLS port.
  boolean speaksPlainHttp() {
    try (Socket socket = new Socket()) {
      connect(socket);
      socket
          .getOutputStream()
          .write(
              ("HEAD / HTTP/1.0\r\nHost: " + this + "\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      byte[] answer = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
      return new String(answer, StandardCharsets.US_ASCII).matches("HTTP/1\\.\\d (?!400)\\d{3}");
    } catch (IOException unanswered) {
      return false;
    }
  }

  private void connect(Socket socket) throws IOException {
    socket.setSoTimeout((int) timeout.toMillis());
    socket.connect(new InetSocketAddress(host, port), (int) timeout.toMillis());
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
