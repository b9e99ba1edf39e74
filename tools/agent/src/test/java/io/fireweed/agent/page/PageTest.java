package io.fireweed.agent.page;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.value.StoredValue;
import io.fireweed.testkit.page.Told;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the server of the page answers about played backups, and whom it answers.
@Tag("backup")
class PageTest {
  private static final String SECRET =
      """
      {"kind":"Secret","apiVersion":"v1","metadata":{"name":"db","namespace":"shop"},"data":{"word":"%s"}}\
      """;

  private final PlayedCluster etcd = new PlayedCluster();
  private Path repo;
  private PlayedMachine agent;

  @BeforeEach
  void saveAnEmptyCluster(@TempDir Path folder) throws IOException {
    repo = folder.resolve("repo");
    agent = new PlayedMachine(repo, "a", PlayedMachine.Kind.AGENT, etcd);
  }

  @Test
  void anObjectUnderAnotherPrefixIsOfferedUntilItIsPutBack() throws IOException {
    String key = "/teams/one/secrets/shop/db";
    String secret = SECRET.formatted("c2VzYW1l").replace("\"name\"", "\"uid\"");
    etcd.put("/app/jobs/shop/1", "of another program");
    etcd.put(key, secret);
    agent.save();
    etcd.delete(key);
    agent.save();
    try (Visitor visitor = new Visitor(repo)) {
      assertThat(visitor.walk("rev:3", "objects")).containsExactly(key);
      assertThat(putBacks(visitor).getFirst().text("command", "line"))
          .contains("secret/db --namespace shop");
    }
    etcd.put(key, secret);
    agent.save();
    try (Visitor visitor = new Visitor(repo)) {
      assertThat(putBacks(visitor).getFirst().toString())
          .contains("it was put back at revision 5")
          .doesNotContain("put-back");
    }
  }

  private static List<Told> putBacks(Visitor visitor) {
    return visitor.ask("activity").all("changes").stream()
        .flatMap(change -> change.all("putBacks").stream())
        .toList();
  }

  @Test
  void aCrowdedPeriodKeepsItsLargeAndItsNewestChangesAndZoomingFindsTheRest() throws IOException {
    etcd.pass(Duration.ofMinutes(1));
    String[] keys = IntStream.range(0, 20).mapToObj(i -> "/app/" + i).toArray(String[]::new);
    Stream.of(keys).forEach(key -> etcd.put(key, "v"));
    etcd.pass(Duration.ofMinutes(1));
    long deletion = etcd.delete(keys);
    etcd.pass(Duration.ofMinutes(1));
    long small = etcd.put("/small/key", "v");
    long smallMillis = etcd.now().toEpochMilli();
    agent.save();
    etcd.pass(Duration.ofMinutes(15)).put("/quiet/key", "v");
    agent.save();
    etcd.pass(Duration.ofMinutes(1));
    IntStream.range(0, 2000).forEach(i -> etcd.put("/app" + i + "/key", "v"));
    agent.save();
    try (Visitor visitor = new Visitor(repo)) {
      Told all = visitor.ask("activity");
      assertThat(all.each("changes", "name"))
          .hasSize(100)
          .startsWith(Long.toString(etcd.revision()))
          .endsWith(Long.toString(deletion), Long.toString(deletion - keys.length));
      Told large = all.all("changes").get(98);
      assertThat(large.text("told")).isEqualTo("delete 20 keys like /app/*");
      assertThat(large.text("folder")).isEqualTo("keys:/app/");
      assertThat(large.text("command", "line")).endsWith(" undo " + repo + " " + deletion);
      assertThat(all.number("moreChanges")).isEqualTo(1900);
      assertThat(all.text("warnings")).contains("left out 4 ");
      Told near = visitor.ask("activity", "from", smallMillis - 30_000, "to", smallMillis + 30_000);
      assertThat(near.each("changes", "name")).containsExactly(Long.toString(small));
    }
  }

  @Test
  void aPeriodListsAChangeThatBeganBeforeIt() throws IOException {
    long name = etcd.pass(Duration.ofMinutes(1)).revision() + 1;
    IntStream.range(0, 100).forEach(i -> etcd.pass(Duration.ofSeconds(2)).put("/app/" + i, "v"));
    long endMillis = etcd.now().toEpochMilli();
    agent.save();
    try (Visitor visitor = new Visitor(repo)) {
      Told end = visitor.ask("activity", "from", endMillis - 60_000, "to", endMillis);
      assertThat(end.each("changes", "name")).containsExactly(Long.toString(name));
    }
  }

  @Test
  void foldersOfAnyKeysArePagedAndCounted() throws IOException {
    SortedSet<Bytes> keys = new TreeSet<>();
    Random chance = new Random(2);
    byte[] letters = {'/', '/', '.', '0', 'a', '\\', (byte) 0xff, '<', '+'};
    while (keys.size() < 60) {
      byte[] key = new byte[1 + chance.nextInt(4)];
      IntStream.range(0, key.length).forEach(i -> key[i] = letters[chance.nextInt(letters.length)]);
      keys.add(Bytes.of(key));
    }
    IntStream.range(0, 450)
        .forEach(i -> keys.add(Bytes.ofUtf8("/registry/pods/n" + i % 2 + "/p" + i)));
    Stream.of(
            "/registry/namespaces/n1",
            "/registry/minions/node",
            "/registry/example.org/things/n1/t")
        .map(Bytes::ofUtf8)
        .forEach(keys::add);
    keys.forEach(key -> etcd.put(new String(key.toArray(), ISO_8859_1), "v".repeat(key.length())));
    agent.save();
    try (Visitor visitor = new Visitor(repo)) {
      assertThat(visitor.walk("latest", "keys:"))
          .containsExactlyElementsOf(keys.stream().map(Printable::text).toList());
      assertThat(visitor.walk("latest", "objects")).hasSize(453).doesNotHaveDuplicates();
      assertThat(visitor.ask("keys", "folder", "objects/n1").each("entries", "label"))
          .containsExactly("things.example.org", "namespaces", "pods");
      assertThat(visitor.ask("keys", "folder", "objects", "search", "POD/p44").all("entries"))
          .hasSize(11);
      assertThat(visitor.ask("moment").number("bytes"))
          .isEqualTo(keys.stream().mapToLong(Bytes::length).sum());
      for (Bytes key : List.of(keys.first(), keys.last())) {
        assertThat(visitor.ask("value", "key", Printable.text(key)).number("bytes"))
            .isEqualTo(key.length());
      }
      Told diff = visitor.ask("diff", "at", "rev:1", "to", "latest");
      assertThat(diff.number("added")).isEqualTo(keys.size());
      assertThat(
              visitor
                  .ask("diff", "at", "rev:1", "to", "latest", "after", diff.text("next"))
                  .each("entries", "key")
                  .getFirst())
          .isEqualTo(Printable.text(List.copyOf(keys).get(diff.all("entries").size())));
      visitor.ask(400, "keys", "folder", "objects/n1/nonsense");
      visitor.ask(400, "value", "key", "a\\");
      visitor.ask(400, "timeline", "from", 9, "to", 3);
      visitor.ask(400, "moment", "at", "teatime");
      visitor.ask(404, "moment", "cluster", "other");
    }
  }

  @Test
  void noAnswerHasTheDataOfASecretUnlessThatWasAllowed() throws IOException {
    List<String> keys =
        List.of(
            "/registry/secrets/shop/db",
            "/registry/configmaps/shop/odd",
            "/registry/secrets/shop/raw",
            "/registry/secrets/shop/cut");
    for (String word : List.of("c2VzYW1l", "c2VzYW1lIQ==")) {
      String whole = SECRET.formatted(word);
      List<String> values =
          List.of(
              whole, whole, "{\"word\":\"" + word + "\"}", whole.substring(0, whole.length() - 1));
      IntStream.range(0, keys.size()).forEach(i -> etcd.put(keys.get(i), values.get(i)));
    }
    agent.save();
    for (StoredValue.Secrets secrets : StoredValue.Secrets.values()) {
      try (Visitor visitor = new Visitor(repo, secrets)) {
        for (String key : keys) {
          for (Told answer :
              List.of(
                  visitor.ask("value", "key", key),
                  visitor.ask("versions", "key", key),
                  visitor.ask("activity"),
                  visitor.ask("diff", "at", "rev:5", "to", "latest"))) {
            assertThat(Pattern.compile("c2VzY|63 32 56").matcher(answer.toString()).find())
                .as("%s", answer)
                .isEqualTo(secrets == StoredValue.Secrets.SHOWN);
          }
        }
      }
    }
  }

  @Test
  void onlyWhoHasTheTokenAndCallsItByItsNameIsAnswered() throws IOException {
    try (Visitor visitor = new Visitor(repo)) {
      String token = visitor.page.token();
      assertThat(visitor.get("/api/overview").statusCode()).isEqualTo(401);
      assertThat(visitor.get("/api/overview?token=" + token).statusCode()).isEqualTo(401);
      assertThat(
              visitor
                  .get("/api/overview", "Authorization", "Bearer " + token.substring(1))
                  .statusCode())
          .isEqualTo(401);
      assertThat(visitor.get("/?token=wrong").headers().allValues("Set-Cookie")).isEmpty();
      HttpResponse<String> entry = visitor.get("/?token=" + token, "Origin", "http://example.org");
      String cookie = entry.headers().firstValue("Set-Cookie").orElseThrow();
      assertThat(cookie).contains("HttpOnly", "SameSite=Strict");
      assertThat(entry.headers().allValues("Access-Control-Allow-Origin")).isEmpty();
      assertThat(entry.headers().firstValue("Content-Security-Policy").orElseThrow())
          .startsWith("default-src 'none'")
          .doesNotContain("unsafe");
      assertThat(visitor.get("/api/overview", "Cookie", cookie.split(";")[0]).statusCode())
          .isIn(200, 202);
      assertThat(
              visitor
                  .get(
                      "/api/overview",
                      "Cookie",
                      cookie.split(";")[0],
                      "Sec-Fetch-Site",
                      "same-site")
                  .statusCode())
          .isEqualTo(401);
      for (String host :
          List.of("example.org", "127.0.0.1.example.org:80", "localhost@example.org", "")) {
        assertThat(
                status(
                    visitor,
                    "GET /api/overview HTTP/1.1\r\nHost: "
                        + host
                        + "\r\nAuthorization: Bearer "
                        + token))
            .isIn("421", "400");
      }
      assertThat(status(visitor, "POST /api/overview HTTP/1.1\r\nHost: localhost:1"))
          .isEqualTo("405");
      assertThat(status(visitor, "GET /../repo HTTP/1.1\r\nHost: [::1]:1")).isIn("404", "400");
    }
  }

  private static String status(Visitor visitor, String head) throws IOException {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), visitor.page.address().port())) {
      socket.getOutputStream().write((head + "\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8).split(" ")[1];
    }
  }
}
