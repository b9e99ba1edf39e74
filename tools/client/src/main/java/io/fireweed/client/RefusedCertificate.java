package io.fireweed.client;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.net.tls.TlsFiles;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds out whether a member refuses this client's certificate.
///
/// A failed call does not show that reliably. In TLS 1.3 the client goes on writing before the
/// server has judged its certificate, so it may see a broken pipe instead of the server's alert.
public final class RefusedCertificate {
  private static final int LIMIT_MILLIS = 2000;

  /// Any request makes a server answer or hang up, so that the limit need not be waited out.
  private static final String REQUEST = "GET /version HTTP/1.0\r\n\r\n";

  /// Java shows no certificate unless the server lists its authority, which gives the last of
  /// these.
  private static final Pattern ALERT =
      Pattern.compile(
          "Received fatal alert: (unknown_ca|bad_certificate|certificate_(?:expired|unknown|required))");

  private RefusedCertificate() {}

  /// {@return the first refusal at these client or peer ports} It makes a connection to each.
  public static Optional<Finding> find(List<Endpoint> endpoints, TlsFiles tls) {
    for (Endpoint endpoint : endpoints) {
      if (tls.identity().isPresent()
          && endpoint.transport() == Endpoint.Transport.TLS
          && isRefusedAt(endpoint, tls)) {
        return Optional.of(
            new Finding(
                Code.CERTIFICATE_UNUSABLE,
                "%s runs, but refuses the certificate %s: etcd does not know its authority, or it has expired or is not for clients"
                    .formatted(endpoint, tls.identity().get().certificate()),
                "etcd reads its authorities only when it starts. If the authority is new, put the old certificate back, restart each member with both authorities, and only then change the certificate"));
      }
    }
    return Optional.empty();
  }

  private static boolean isRefusedAt(Endpoint endpoint, TlsFiles tls) {
    try (Socket plain = new ReadOnSocket()) {
      plain.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), LIMIT_MILLIS);
      plain.setSoTimeout(LIMIT_MILLIS);
      try (Socket encrypted =
          tls.readContext()
              .getSocketFactory()
              .createSocket(plain, endpoint.host(), endpoint.port(), /* autoClose= */ true)) {
        encrypted.getOutputStream().write(REQUEST.getBytes(StandardCharsets.US_ASCII));
        int _ = encrypted.getInputStream().read();
        return false;
      }
    } catch (IOException | GeneralSecurityException failure) {
      return ALERT.matcher(String.valueOf(failure.getMessage())).find();
    }
  }

  /// Goes on after a failed write, so that the server's last words are still read.
  private static final class ReadOnSocket extends Socket {
    @Override
    public OutputStream getOutputStream() throws IOException {
      return new FilterOutputStream(super.getOutputStream()) {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          try {
            out.write(bytes, offset, length);
          } catch (SocketException hungUp) {
            // The next read gets the alert, or fails too.
          }
        }
      };
    }
  }
}
