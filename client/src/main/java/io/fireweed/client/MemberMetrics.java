package io.fireweed.client;

import io.fireweed.net.dial.GrpcDialler;
import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The page `/metrics` on a member's client port, for what no call tells.
public record MemberMetrics(Endpoint endpoint, TlsFiles tls) {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int MAX_PAGE_BYTES = 16 << 20;

  /// {@return a metric without labels; nothing if the member does not serve the page, or lacks it}
  public OptionalDouble find(String name) {
    try {
      return read()
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .findFirst();
    } catch (IOException
        | URISyntaxException
        | GeneralSecurityException
        | ExecutionException
        | TimeoutException
        | IllegalArgumentException unserved) {
      return OptionalDouble.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return OptionalDouble.empty();
    }
  }

  private String read()
      throws IOException,
          URISyntaxException,
          GeneralSecurityException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(address()).build();
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY);
    if (endpoint.transport().isEncrypted()) {
      builder.sslContext(GrpcDialler.tlsOfHost(tls, endpoint.host()).readContext());
    }
    HttpClient http = builder.build();
    try {
      return http.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofString(), MAX_PAGE_BYTES))
          .get(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
          .body();
    } finally {
      http.shutdownNow();
    }
  }

  /// The JDK's client calls no host with a name such as `stack_etcd_1`, but its address.
  private URI address() throws IOException, URISyntaxException {
    URI named = URI.create(endpoint + "/metrics");
    return named.getHost() != null || !named.getScheme().startsWith("http")
        ? named
        : new URI(
            named.getScheme(),
            null,
            InetAddress.getByName(endpoint.host()).getHostAddress(),
            endpoint.port(),
            named.getPath(),
            null,
            null);
  }
}
