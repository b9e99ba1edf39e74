package io.fireweed.cli.fireweed;

import com.fasterxml.jackson.databind.JsonNode;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.RealEtcd;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Speaks the v2 API to one member, with requests drawn from few names, so that many meet and fail.
record V2Client(HttpClient http, RealEtcd etcd) implements AutoCloseable {
  private static final List<String> NAMES = List.of("a", "b", "c", "_h", "%C3%A4%20%22");
  private static final List<String> VALUES =
      List.of("", "1", "2", "%3C%0A%5Cufffd%F0%9F%94%A5", "x%FFy");

  V2Client(RealEtcd etcd) {
    this(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), etcd);
  }

  HttpResponse<String> send(String method, String path, String body) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(etcd.clientUrl() + "/v2" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .header("Content-Type", "application/json")
            .timeout(Duration.ofMinutes(2))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  JsonNode node(String method, String key) throws Exception {
    return V2Answers.parse(send(method, "/keys" + key, "").body()).path("node");
  }

  long index() throws Exception {
    return send("GET", "/keys/?quorum=true", "")
        .headers()
        .firstValueAsLong("X-Etcd-Index")
        .orElseThrow();
  }

  void draw(Random random, int requests) throws Exception {
    for (int i = 0; i < requests; i++) {
      StringBuilder key = new StringBuilder();
      for (int depth = random.nextInt(40) == 0 ? 0 : 1 + random.nextInt(3); depth > 0; depth--) {
        key.append('/').append(pick(random, NAMES));
      }
      String method = pick(random, List.of("PUT", "PUT", "PUT", "PUT", "POST", "DELETE", "DELETE"));
      String condition =
          switch (random.nextInt(8)) {
            case 0, 1 ->
                "&prevIndex="
                    + (node("GET", key.toString()).path("modifiedIndex").asLong()
                        + random.nextInt(4) / 3);
            case 2 -> "&prevValue=" + (1 + random.nextInt(2));
            default -> "";
          };
      send(
          method,
          "/keys"
              + key
              + pick(random, List.of("?", "/?"))
              + (random.nextInt(6) == 0 ? "refresh=true" : "value=" + pick(random, VALUES))
              + condition
              + pick(random, List.of("", "", "", "&prevExist=true", "&prevExist=false"))
              + pick(random, List.of("", "", "", "&dir=true", "&dir=true", "&recursive=true"))
              + pick(
                  random,
                  List.of("", "", "", "&ttl=0", "&ttl=5000", "&ttl=9000", "&ttl=9000000000")),
          "");
    }
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// Returns once all that had no time to live is gone.
  void settle() throws Exception {
    Eventually.within(
        Duration.ofMinutes(2), () -> "a write", () -> node("PUT", "/settled?ttl=0").isObject());
    Eventually.within(
        Duration.ofMinutes(2), () -> "an expiry", () -> node("GET", "/settled").isMissingNode());
  }

  /// {@return all nodes} Hidden ones have to be asked for by name.
  List<String> tree() throws Exception {
    List<String> lines =
        new ArrayList<>(
            V2Answers.ofEtcd(send("GET", "/keys/?recursive=true&quorum=true", "").body()));
    List<String> parents = new ArrayList<>(List.of(""));
    for (String name : NAMES) {
      parents.add("/" + name);
      NAMES.forEach(second -> parents.add("/" + name + "/" + second));
    }
    for (String parent : parents) {
      JsonNode hidden = node("GET", parent + "/_h?recursive=true");
      if (hidden.isObject()) {
        V2Answers.below(hidden).forEach(lines::add);
      }
    }
    return lines;
  }

  @Override
  public void close() {
    http.shutdownNow();
    etcd.close();
  }
}
