package io.fireweed.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/// A server on loopback that answers as a test says, and keeps what it was asked.
public final class PlayedServer implements AutoCloseable {
  public static final Reply EMPTY_LIST =
      Reply.xml("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
  static final Reply NO_BLOBS =
      Reply.xml("<EnumerationResults><Blobs/><NextMarker/></EnumerationResults>");

  public record Asked(String method, String target, Headers headers, byte[] body) {
    String header(String name) {
      return Objects.toString(headers.getFirst(name), "");
    }

    String form() {
      return URLDecoder.decode(new String(body, UTF_8), UTF_8);
    }
  }

  public record Reply(int status, Map<String, String> headers, byte[] body) {
    static Reply of(int status, String type, String body) {
      return new Reply(status, Map.of("Content-Type", type), body.getBytes(UTF_8));
    }

    public static Reply xml(String body) {
      return of(200, "application/xml", body);
    }

    public static Reply error(int status, String code) {
      return of(status, "application/xml", "<Error><Code>" + code + "</Code></Error>");
    }

    public Reply with(String name, String value) {
      Map<String, String> more = new HashMap<>(headers);
      more.put(name, value);
      return new Reply(status, more, body);
    }
  }

  public final List<Asked> asked = new CopyOnWriteArrayList<>();
  volatile Function<Asked, Reply> rule;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  public PlayedServer(Function<Asked, Reply> rule) throws IOException {
    this(HttpServer.create(), rule);
  }

  private PlayedServer(HttpServer server, Function<Asked, Reply> rule) throws IOException {
    this.rule = rule;
    this.server = server;
    server.bind(new InetSocketAddress("127.0.0.1", FreePorts.one()), 0);
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  static PlayedServer withTls(Authority.Identity identity, Function<Asked, Reply> rule)
      throws IOException, GeneralSecurityException {
    KeyStore keys = KeyStore.getInstance("JKS");
    keys.load(null, null);
    keys.setKeyEntry(
        "own", identity.key(), new char[0], new X509Certificate[] {identity.certificate()});
    KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
    factory.init(keys, new char[0]);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(factory.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    return new PlayedServer(server, rule);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      Asked request =
          new Asked(
              exchange.getRequestMethod(),
              exchange.getRequestURI().toString(),
              exchange.getRequestHeaders(),
              exchange.getRequestBody().readAllBytes());
      asked.add(request);
      Reply reply = rule.apply(request);
      reply.headers().forEach(exchange.getResponseHeaders()::add);
      boolean isEmpty = reply.body().length == 0 || request.method().equals("HEAD");
      exchange.sendResponseHeaders(reply.status(), isEmpty ? -1 : reply.body().length);
      exchange.getResponseBody().write(isEmpty ? new byte[0] : reply.body());
    }
  }

  int port() {
    return server.getAddress().getPort();
  }

  String url() {
    return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + port();
  }

  /// {@return a location of that kind here, and so credentials must go with it}
  public String location(String kind) {
    return kind + "://bucket/p?endpoint=" + url() + (kind.equals("azblob") ? "/account" : "");
  }

  /// {@return keys for both kinds, and more variables as names and values}
  public static Map<String, String> keys(String... more) {
    Map<String, String> all =
        variables(
            "AWS_ACCESS_KEY_ID",
            "id",
            "AWS_SECRET_ACCESS_KEY",
            "secret",
            "AZURE_STORAGE_SAS_TOKEN",
            "sig=hunter2");
    all.putAll(variables(more));
    return all;
  }

  static Map<String, String> variables(String... pairs) {
    Map<String, String> all = new HashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      all.put(pairs[i], pairs[i + 1]);
    }
    return all;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
