package io.fireweed.it.manual;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Puts new keys under `/load/` without a pause, until the member is gone.
final class Writes implements AutoCloseable {
  private static final int WRITER_COUNT = 4;
  private static final int MAX_PUTS = 100_000;

  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
  private final NavigableMap<Long, String> acknowledged = new ConcurrentSkipListMap<>();
  private final ExecutorService writers = Executors.newFixedThreadPool(WRITER_COUNT);

  Writes(String clientUrl) {
    for (int writer = 0; writer < WRITER_COUNT; writer++) {
      String lead = "/load/" + writer + "-";
      writers.execute(() -> write(URI.create(clientUrl + "/v3/kv/put"), lead));
    }
  }

  private void write(URI put, String lead) {
    try {
      for (int count = 0; count < MAX_PUTS; count++) {
        String key = lead + count;
        String coded = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
        HttpRequest request =
            HttpRequest.newBuilder(put)
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        "{\"key\":\"%s\",\"value\":\"%<s\"}".formatted(coded)))
                .build();
        HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() == 200) {
          acknowledged.put(
              Long.valueOf(answer.body().replaceFirst("(?s).*\"revision\":\"(\\d+).*", "$1")), key);
        }
      }
    } catch (IOException | InterruptedException gone) {
      // That is how a load ends.
    }
  }

  /// {@return the acknowledged puts by their revisions} Each value is its key.
  NavigableMap<Long, String> end() {
    writers.close();
    return acknowledged;
  }

  @Override
  public void close() {
    writers.shutdownNow();
    client.shutdownNow();
  }
}
