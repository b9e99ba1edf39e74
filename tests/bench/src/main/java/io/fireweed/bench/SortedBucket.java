package io.fireweed.bench;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/// Serves a directory as a bucket of S3 on loopback, and counts the requests.
///
/// Like Amazon's, it keeps its names sorted, so a page of a list costs the same in any bucket. It
/// checks no signature, and keeps what is written in memory.
final class SortedBucket implements AutoCloseable {
  static final String CREDENTIALS =
      "environment: {AWS_ACCESS_KEY_ID: bench, AWS_SECRET_ACCESS_KEY: bench, AWS_REGION: us-east-1, AWS_EC2_METADATA_DISABLED: \"true\"}";

  private static final Duration LATENCY = Duration.ofMillis(20);
  private static final int NAMES_A_PAGE = 1_000;

  private final Path directory;
  private final NavigableMap<String, Long> sizes = new ConcurrentSkipListMap<>();
  private final Map<String, byte[]> written = new ConcurrentHashMap<>();
  private final AtomicLong requestCount = new AtomicLong();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  private record Answer(int status, byte[] body) {
    static Answer of(int status, String text) {
      return new Answer(status, text.getBytes(StandardCharsets.UTF_8));
    }

    static Answer error(int status, String code) {
      return of(status, "<Error><Code>" + code + "</Code></Error>");
    }
  }

  SortedBucket(Path directory) throws IOException {
    this.directory = directory;
    try (ObjectStore store = Stores.open(directory.toString(), Map.of())) {
      store.list("").forEach(entry -> sizes.put(entry.name(), entry.sizeBytes()));
    }
    System.setProperty("sun.net.httpserver.nodelay", "true");
    this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.setExecutor(threads);
    server.start();
  }

  String location() {
    return "s3://bench?endpoint=http://127.0.0.1:" + server.getAddress().getPort();
  }

  long requestCount() {
    return requestCount.get();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      requestCount.incrementAndGet();
      LockSupport.parkNanos(LATENCY.toNanos());
      String name = exchange.getRequestURI().getPath().replaceFirst("^/bench/?", "");
      Answer answer =
          switch (exchange.getRequestMethod()) {
            case "GET" -> name.isEmpty() ? list(exchange.getRequestURI().getQuery()) : get(name);
            case "PUT" -> put(name, exchange);
            case "DELETE" -> {
              sizes.remove(name);
              yield Answer.of(204, "");
            }
            default -> Answer.error(501, "NotImplemented");
          };
      exchange.sendResponseHeaders(
          answer.status(), answer.body().length == 0 ? -1 : answer.body().length);
      exchange.getResponseBody().write(answer.body());
    }
  }

  private Answer get(String name) throws IOException {
    if (!sizes.containsKey(name)) {
      return Answer.error(404, "NoSuchKey");
    }
    byte[] content = written.get(name);
    return new Answer(200, content != null ? content : Files.readAllBytes(directory.resolve(name)));
  }

  private synchronized Answer put(String name, HttpExchange exchange) throws IOException {
    byte[] content = exchange.getRequestBody().readAllBytes();
    if (exchange.getRequestHeaders().containsKey("If-None-Match") && sizes.containsKey(name)) {
      return Answer.error(412, "PreconditionFailed");
    }
    written.put(name, content);
    sizes.put(name, (long) content.length);
    return Answer.of(200, "");
  }

  private Answer list(String query) {
    String prefix = parameter(query, "prefix");
    String after =
        Collections.max(
            List.of(
                prefix, parameter(query, "start-after"), parameter(query, "continuation-token")));
    StringBuilder xml = new StringBuilder("<ListBucketResult>");
    int count = 0;
    for (Map.Entry<String, Long> object :
        sizes.subMap(after, false, prefix + "~", false).entrySet()) {
      if (++count > NAMES_A_PAGE) {
        break;
      }
      after = object.getKey();
      xml.append("<Contents><Key>")
          .append(after)
          .append("</Key><Size>")
          .append(object.getValue())
          .append("</Size></Contents>");
    }
    return Answer.of(
        200,
        xml
            + "<IsTruncated>%b</IsTruncated><NextContinuationToken>%s</NextContinuationToken></ListBucketResult>"
                .formatted(count > NAMES_A_PAGE, after));
  }

  private static String parameter(String query, String name) {
    return Pattern.compile(name + "=([^&]*)")
        .matcher(query)
        .results()
        .map(found -> found.group(1))
        .findFirst()
        .orElse("");
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
