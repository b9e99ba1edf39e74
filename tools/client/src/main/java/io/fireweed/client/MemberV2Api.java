package io.fireweed.client;

import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// The old v2 API on a member's client port, which etcd serves up to 3.5 with `--enable-v2`.
public record MemberV2Api(Endpoint endpoint, TlsFiles tls) {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /// What the API shows to a guest.
  public enum Listing {
    /// The API is off, or wants a login.
    CLOSED,
    EMPTY,
    /// A key or a directory.
    KEYS
  }

  public Listing listRoot() throws IOException {
    HttpResponse<byte[]> root = new MemberHttp(endpoint, tls).get("/v2/keys/", "", LIMIT);
    if (root.statusCode() != HttpURLConnection.HTTP_OK) {
      return Listing.CLOSED;
    }
    return new String(root.body(), StandardCharsets.UTF_8).contains("\"nodes\":[{")
        ? Listing.KEYS
        : Listing.EMPTY;
  }
}
