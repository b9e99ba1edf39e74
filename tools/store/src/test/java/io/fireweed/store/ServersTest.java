package io.fireweed.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Asked;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Servers that are reached in odd ways, or are no store at all.
@Tag("stores")
@Tag("gate")
class ServersTest {
  @TempDir Path folder;

  private static Reply list(Asked asked) {
    return asked.target().contains("restype") ? PlayedServer.NO_BLOBS : PlayedServer.EMPTY_LIST;
  }

  @ParameterizedTest
  @CsvSource({"s3, x-amz-request-id", "azblob, x-ms-request-id"})
  void anErrorKeepsTheServersMessageAndRequestIdButNoCredential(String kind, String idHeader)
      throws IOException {
    String body =
        "<Error><Code>AccessDenied</Code><Message>The policy forbids sig=hunter2 with quoted-key\nTime:now</Message></Error>";
    Map<String, String> keys = PlayedServer.keys("AWS_SECRET_ACCESS_KEY", "quoted-key");
    try (PlayedServer server =
            new PlayedServer(_ -> Reply.of(403, "application/xml", body).with(idHeader, "R-17"));
        ObjectStore store = Stores.open(server.location(kind), keys)) {
      requireTold(
          () -> store.list(""),
          "its message is \"The policy forbids (hidden) with (hidden)\"; the request id is R-17");
    }
  }

  private static void requireTold(ThrowingCallable call, String words) {
    assertThatThrownBy(call)
        .isInstanceOf(Fault.class)
        .hasMessageContaining(words)
        .message()
        .doesNotContain("Exception", "hunter2", "sun.", "PKIX");
  }

  @ParameterizedTest
  @CsvSource({"s3, 200", "s3, 404", "azblob, 200", "azblob, 403"})
  @GateCases({1, 4})
  void aWebPageIsCalledOne(String kind, int status) throws IOException {
    try (PlayedServer server =
            new PlayedServer(
                _ -> Reply.of(status, "text/html; charset=utf-8", "<!doctype html><p>Log in<br>"));
        ObjectStore store = Stores.open(server.location(kind), PlayedServer.keys())) {
      requireTold(() -> store.list(""), "with a web page");
      requireTold(() -> store.open("repository"), "with a web page");
      requireTold(() -> store.put("a", Bytes.EMPTY), "with a web page");
    }
  }

  @Test
  void anEmptyPageConfirmsAnUploadOnlyWithAnEtag() throws IOException {
    Reply empty = Reply.of(200, "text/html; charset=UTF-8", "");
    try (PlayedServer server = new PlayedServer(_ -> empty.with("ETag", "\"1\""));
        ObjectStore store = Stores.open(server.location("s3"), PlayedServer.keys())) {
      store.put("a", Bytes.EMPTY);
      server.answerWith(_ -> empty);
      requireTold(() -> store.put("a", Bytes.EMPTY), "with a web page");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  @GateCases(1)
  void anotherServersWordsAreNoDamage(String kind) throws IOException {
    try (PlayedServer server = new PlayedServer(_ -> Reply.of(200, "text/plain", "ok"));
        ObjectStore store = Stores.open(server.location(kind), PlayedServer.keys())) {
      requireTold(() -> store.list(""), "another kind of server");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  @GateCases(1)
  void aPlainPortAndAClosedOneAreTold(String kind) throws IOException {
    String closed =
        kind
            + "://bucket?endpoint=https://127.0.0.1:"
            + FreePorts.one()
            + (kind.equals("s3") ? "" : "/account");
    try (ObjectStore store = Stores.open(closed, PlayedServer.keys())) {
      requireTold(() -> store.list(""), "cannot connect: ");
      try (ServerSocket plain =
          new ServerSocket(
              Integer.parseInt(closed.replaceFirst(".*:(\\d+).*", "$1")),
              0,
              InetAddress.getLoopbackAddress())) {
        serve(
            plain,
            client -> {
              client.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(UTF_8));
              client.getInputStream().transferTo(OutputStream.nullOutputStream());
            });
        requireTold(() -> store.list(""), "speaks plain HTTP");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  void theMachinesAuthoritiesAreTrusted(String kind) throws Exception {
    Authority firm = Authority.create(folder, "firm");
    try (PlayedServer server = PlayedServer.withTls(firm.issue("store"), ServersTest::list);
        ObjectStore wary = Stores.open(server.location(kind), PlayedServer.keys());
        ObjectStore trusting =
            Stores.open(
                server.location(kind),
                PlayedServer.keys("SSL_CERT_FILE", firm.certificateFile().toString()))) {
      requireTold(() -> wary.list(""), "not trusted");
      assertThat(trusting.list("")).isEmpty();
    }
  }

  /// The names are known only to the proxy, which leads all of them to the played store.
  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  @Tag("release")
  void aProxyGetsItsLoginAndTheStoreDoesNot(String kind) throws Exception {
    Authority firm = Authority.create(folder, "firm");
    try (PlayedServer server =
            PlayedServer.withTls(firm.issue("store", "account.store.invalid"), ServersTest::list);
        ServerSocket proxy =
            new ServerSocket(FreePorts.one(), 0, InetAddress.getLoopbackAddress())) {
      serve(proxy, client -> tunnel(client, server.port()));

      for (String password : List.of("p%40ss", "wrong")) {
        // The JDK decides once for a process whether tunnels may have a login.
        ProgramRun run =
            listInProcess(
                kind
                    + "://bucket?endpoint=https://account.store.invalid&ca="
                    + firm.certificateFile(),
                PlayedServer.keys(
                    "HTTPS_PROXY", "http://me:" + password + "@127.0.0.1:" + proxy.getLocalPort()));
        assertThat(run.out())
            .as(run.err())
            .contains(password.equals("wrong") ? "the proxy wants a login" : "listed");
      }
      assertThat(server.asked)
          .singleElement()
          .matches(asked -> asked.header("Proxy-Authorization").isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  @Tag("release")
  void aHostWithAnUnderscoreIsReachedAndItsCertificateCompared(String kind) throws Exception {
    Authority firm = Authority.create(folder, "firm");
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 minio_1 minio_2\n");
    try (PlayedServer server =
        PlayedServer.withTls(firm.issueOnlyFor(List.of("minio_1")), ServersTest::list)) {
      for (String host : List.of("minio_1", "minio_2")) {
        ProgramRun run =
            listInProcess(
                server.location(kind).replace("127.0.0.1", host) + "&ca=" + firm.certificateFile(),
                PlayedServer.keys(),
                "-Djdk.net.hosts.file=" + hosts);
        assertThat(run.out())
            .as(run.err())
            .contains(host.equals("minio_1") ? "listed" : "not trusted");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  @GateCases(1)
  void aDeadProxyIsNamed(String kind) throws IOException {
    String proxy = "127.0.0.1:" + FreePorts.one();
    try (ObjectStore store =
        Stores.open(
            kind + "://bucket?endpoint=https://account.store.invalid",
            PlayedServer.keys("HTTPS_PROXY", "http://me:hunter2@" + proxy))) {
      requireTold(() -> store.list(""), "cannot connect to the proxy " + proxy);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  @Tag("release")
  void aDeadProxyIsNamedWhenCredentialsAreFetched(String kind) throws IOException {
    String proxy = "127.0.0.1:" + FreePorts.one();
    String token = Files.writeString(folder.resolve("token"), "hunter2").toString();
    try (ObjectStore store =
        Stores.open(
            kind + "://bucket?endpoint=https://account.store.invalid",
            Map.of(
                "HTTPS_PROXY",
                proxy,
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                token,
                "AWS_ROLE_ARN",
                "r",
                "AWS_ENDPOINT_URL_STS",
                "https://sts.invalid",
                "AZURE_FEDERATED_TOKEN_FILE",
                token,
                "AZURE_CLIENT_ID",
                "c",
                "AZURE_TENANT_ID",
                "t",
                "AZURE_AUTHORITY_HOST",
                "https://login.invalid"))) {
      requireTold(() -> store.list(""), "cannot connect to the proxy " + proxy);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  @Tag("release")
  void plainHttpToATlsPortIsNamed(String kind) throws Exception {
    try (PlayedServer server =
            PlayedServer.withTls(
                Authority.create(folder, "firm").issue("store"), ServersTest::list);
        ObjectStore store =
            Stores.open(server.location(kind).replace("https:", "http:"), PlayedServer.keys())) {
      requireTold(() -> store.list(""), server.port() + " speaks TLS");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  @Tag("release")
  void tlsToAPlainPortThatHangsUpIsNamed(String kind) throws IOException {
    try (ServerSocket plain =
            new ServerSocket(FreePorts.one(), 0, InetAddress.getLoopbackAddress());
        ObjectStore store =
            Stores.open(
                kind + "://bucket?endpoint=https://127.0.0.1:" + plain.getLocalPort() + "/account",
                PlayedServer.keys())) {
      serve(
          plain,
          client -> {
            if (client.getInputStream().read() == 'H') {
              client.getOutputStream().write("HTTP/1.1 403 Forbidden\r\n\r\n".getBytes(UTF_8));
              client.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
          });
      requireTold(() -> store.list(""), "speaks plain HTTP");
    }
  }

  @ParameterizedTest
  @CsvSource({"bucket, the endpoint contains the name bucket", "other, the endpoint has a path"})
  void aBucketInTheEndpointIsNamed(String path, String words) throws IOException {
    try (PlayedServer server = new PlayedServer(_ -> Reply.error(404, "NoSuchKey"));
        ObjectStore store = Stores.open(server.location("s3") + "/" + path, PlayedServer.keys())) {
      requireTold(() -> store.list(""), words);
      server.answerWith(ServersTest::list);
      assertThat(store.list("")).as("a gateway may have such a path").isEmpty();
    }
  }

  /// In a process, because the SDK looks for these files by the variables of the process.
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  @Tag("release")
  void profilesThatNotepadSavedAreRead(String encoding) throws IOException {
    Path aws = Files.createDirectory(folder.resolve(".aws"));
    Files.writeString(
        aws.resolve("credentials"),
        "\uFEFF[default]\r\naws_access_key_id = noted\r\naws_secret_access_key = s\r\n",
        Charset.forName(encoding));
    Files.writeString(
        aws.resolve("config"), "\uFEFF[default]\r\nregion = north\r\n", Charset.forName(encoding));
    try (PlayedServer server = new PlayedServer(ServersTest::list)) {
      ProgramRun run = listInProcess(server.location("s3"), Map.of("HOME", folder.toString()));
      assertThat(run.out()).as(run.err()).contains("listed");
      assertThat(server.asked.getFirst().header("Authorization")).contains("noted/", "/north/");

      server.answerWith(_ -> Reply.error(403, "AccessDenied"));
      for (String parameter : List.of("&role=r", "&credentials=instance")) {
        server.asked.clear();
        run =
            listInProcess(
                server.location("s3") + parameter,
                Map.of(
                    "HOME",
                    folder.toString(),
                    "AWS_ENDPOINT_URL_STS",
                    server.url(),
                    "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                    server.url()));
        assertThat(server.asked).as(run.out() + run.err()).isNotEmpty();
      }
    }
  }

  /// As Google Cloud Storage does.
  @Test
  void aStoreThatPassesOverTheConditionOfAWriteStillKeepsWhatIsThere() throws IOException {
    Map<String, byte[]> objects = new ConcurrentHashMap<>();
    Function<Asked, Reply> google =
        asked -> {
          if (asked.method().equals("PUT")) {
            objects.put(asked.target(), asked.body());
          }
          return objects.containsKey(asked.target())
              ? new Reply(
                  200,
                  Map.of(),
                  asked.method().equals("GET") ? objects.get(asked.target()) : new byte[0])
              : Reply.error(404, "NoSuchKey");
        };
    try (PlayedServer server = new PlayedServer(google);
        ObjectStore store =
            Stores.open(server.location("s3") + "&region=auto", PlayedServer.keys())) {
      assertThat(store.putIfAbsent("slot", Bytes.ofUtf8("one"))).isTrue();
      assertThat(store.putIfAbsent("slot", Bytes.ofUtf8("other"))).isFalse();
      assertThat(objects.values()).containsExactly("one".getBytes(UTF_8));
      assertThat(server.asked)
          .allSatisfy(asked -> {
            assertThat(asked.headers().keySet())
                .noneMatch(name ->
                    name.matches("(?i)x-amz-(checksum.*|trailer|sdk-checksum.*)|content-encoding"));
            assertThat(asked.header("Authorization"))
                .contains("/auto/s3/")
                .doesNotContain("accept-encoding");
          });
    }
  }

  private static ProgramRun listInProcess(
      String location, Map<String, String> variables, String... options) {
    return ProgramRun.of(
        Stream.of(
                OwnJvm.command(),
                List.of(options),
                List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-cp",
                    OwnJvm.classPath(),
                    ServersTest.class.getName(),
                    location))
            .flatMap(List::stream)
            .toList(),
        variables,
        Duration.ofMinutes(5));
  }

  static void main(String[] words) throws IOException {
    try (ObjectStore store = Stores.open(words[0], System.getenv())) {
      IO.println("listed " + store.list(""));
    } catch (Fault failure) {
      IO.println(failure.getMessage());
    }
  }

  private interface Talk {
    void with(Socket client) throws IOException;
  }

  private static void serve(ServerSocket listener, Talk talk) {
    Thread.startVirtualThread(
        new FutureTask<>(() -> {
          while (!listener.isClosed()) {
            Socket client = listener.accept();
            Thread.startVirtualThread(
                new FutureTask<>(() -> {
                  try (client) {
                    talk.with(client);
                  }
                  return client;
                }));
          }
          return listener;
        }));
  }

  private static void tunnel(Socket client, int port) throws IOException {
    StringBuilder head = new StringBuilder();
    for (int next = 0; next >= 0 && head.indexOf("\r\n\r\n") < 0; head.append((char) next)) {
      next = client.getInputStream().read();
    }
    if (head.indexOf("Basic " + Base64.getEncoder().encodeToString("me:p@ss".getBytes(UTF_8)))
        < 0) {
      client
          .getOutputStream()
          .write(
              "HTTP/1.1 407 No\r\nProxy-Authenticate: Basic realm=\"p\"\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                  .getBytes(UTF_8));
      return;
    }
    try (Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
      client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
      Thread.startVirtualThread(
          new FutureTask<>(() -> server.getInputStream().transferTo(client.getOutputStream())));
      client.getInputStream().transferTo(server.getOutputStream());
    }
  }
}
