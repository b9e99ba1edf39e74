package io.fireweed.client;

import io.fireweed.format.fault.FailureText;
import io.fireweed.host.CallLog;
import io.fireweed.net.dial.GrpcDialler;
import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// One request of HTTP/1.1 to a port of a member, on a connection of its own.
record MemberHttp(Endpoint endpoint, TlsFiles tls) {
  private static final int MAX_PAGE_BYTES = 16 << 20;

  /// @param body of the request, or empty
  /// @throws IOException if no whole answer has come in time
  HttpResponse<byte[]> get(String path, String body, Duration limit) throws IOException {
    String call = "etcd GET " + path + " at " + endpoint;
    long beganNanos = System.nanoTime();
    try {
      HttpResponse<byte[]> answer = request(path, body, limit);
      CallLog.ended(call, beganNanos, "status " + answer.statusCode());
      return answer;
    } catch (IOException failure) {
      CallLog.ended(call, beganNanos, FailureText.of(failure));
      throw failure;
    }
  }

  private HttpResponse<byte[]> request(String path, String body, Duration limit)
      throws IOException {
    try {
      HttpRequest.Builder request = HttpRequest.newBuilder(address(path));
      if (!body.isEmpty()) {
        request.method("GET", BodyPublishers.ofString(body));
      }
      return send(request.build(), limit);
    } catch (URISyntaxException | GeneralSecurityException | IllegalArgumentException unusable) {
      throw new IOException(unusable.getMessage(), unusable);
    } catch (ExecutionException failed) {
      throw new IOException(
          Optional.ofNullable(failed.getCause())
              .map(Throwable::getMessage)
              .orElse("the connection failed"),
          failed);
    } catch (TimeoutException late) {
      throw new IOException("no answer within " + limit.toSeconds() + " s", late);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while asking " + endpoint);
    }
  }

  private HttpResponse<byte[]> send(HttpRequest request, Duration limit)
      throws IOException,
          GeneralSecurityException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY);
    if (endpoint.transport().isEncrypted()) {
      builder.sslContext(GrpcDialler.tlsOfHost(tls, endpoint.host()).readContext());
    }
    HttpClient http = builder.build();
    try {
      return http.sendAsync(
              request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_PAGE_BYTES))
          .get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      http.shutdownNow();
    }
  }

  /// The JDK's client calls no host with a name such as `stack_etcd_1`, but its address.
  private URI address(String path) throws IOException, URISyntaxException {
    URI named = URI.create(endpoint + path);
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
