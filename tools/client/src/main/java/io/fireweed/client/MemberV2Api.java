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

  /// {@return whether the API is on, and shows a guest any key or directory}
  public boolean listsKeys() throws IOException {
    HttpResponse<byte[]> root = new MemberHttp(endpoint, tls).get("/v2/keys/", "", LIMIT);
    return root.statusCode() == HttpURLConnection.HTTP_OK
        && new String(root.body(), StandardCharsets.UTF_8).contains("\"nodes\":[{");
  }
}
