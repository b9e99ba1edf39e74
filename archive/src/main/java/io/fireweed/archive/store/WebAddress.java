package io.fireweed.archive.store;

import io.fireweed.format.fault.UnavailableException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/// A URL that is told something, by the same proxies and authorities as a store. No message shows
/// it: such URLs hold a secret.
public final class WebAddress {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final URI url;
  private final Network network;

  public WebAddress(URI url, Map<String, String> environment) {
    this.url = url;
    this.network =
        new Network(new Variables(environment), Optional.empty(), Optional.empty(), TIMEOUT);
  }

  /// @throws UnavailableException unless it answers with success
  public void get() {
    call(Optional.empty());
  }

  /// @throws UnavailableException unless it answers with success
  public void postJson(String json) {
    call(Optional.of(json.getBytes(StandardCharsets.UTF_8)));
  }

  private void call(Optional<byte[]> body) {
    HttpURLConnection request = network.connect(url);
    try {
      request.setConnectTimeout((int) TIMEOUT.toMillis());
      // A redirected POST would arrive as a GET.
      request.setInstanceFollowRedirects(body.isEmpty());
      if (url.getUserInfo() != null) {
        request.setRequestProperty(
            "Authorization",
            "Basic "
                + Base64.getEncoder()
                    .encodeToString(url.getUserInfo().getBytes(StandardCharsets.UTF_8)));
      }
      if (body.isPresent()) {
        request.setDoOutput(true);
        request.setRequestProperty("Content-Type", "application/json");
        try (OutputStream out = request.getOutputStream()) {
          out.write(body.get());
        }
      }
      if (request.getResponseCode() / 100 != 2) {
        throw new UnavailableException(
            url.getHost() + ": expected the status 200, found " + request.getResponseCode());
      }
    } catch (IOException failure) {
      throw new UnavailableException(
          url.getHost() + ": expected an answer, found " + failure.getClass().getSimpleName());
    } finally {
      request.disconnect();
    }
  }
}
