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
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The page `/metrics` on a member's client port, for what no call tells.
public record MemberMetrics(Endpoint endpoint, TlsFiles tls) {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int MAX_PAGE_BYTES = 16 << 20;
  private static final Pattern SERVER_ID =
      Pattern.compile("etcd_server_id\\{server_id=\"([0-9a-f]{1,16})\"} .*");
  private static final Pattern HAS_LEADER = Pattern.compile("etcd_server_has_leader 1(\\.0)?");

  /// {@return a metric without labels; nothing if the member does not serve the page, or lacks it}
  public OptionalDouble find(String name) {
    try {
      return page()
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .findFirst();
    } catch (NumberFormatException odd) {
      return OptionalDouble.empty();
    }
  }

  /// {@return the member's id, if it has a leader} Unlike a call, this takes no login.
  public Optional<Long> findFollower() {
    String page = page();
    return page.lines()
        .map(SERVER_ID::matcher)
        .filter(Matcher::matches)
        .map(line -> HexFormat.fromHexDigitsToLong(line.group(1)))
        .findFirst()
        .filter(_ -> page.lines().anyMatch(HAS_LEADER.asMatchPredicate()));
  }

  private String page() {
    try {
      return read();
    } catch (IOException
        | URISyntaxException
        | GeneralSecurityException
        | ExecutionException
        | TimeoutException
        | IllegalArgumentException unserved) {
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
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
