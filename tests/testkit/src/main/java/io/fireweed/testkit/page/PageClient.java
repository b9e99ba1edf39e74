package io.fireweed.testkit.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Retry;
import io.fireweed.kubernetes.value.Node;
import io.fireweed.kubernetes.value.PlainJson;
import io.fireweed.net.PortUrl;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Somebody who asks the server of the page as the page does.
public abstract class PageClient implements AutoCloseable {
  private final PortUrl address;
  private final String token;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  protected PageClient(PortUrl address, String token) {
    this.address = address;
    this.token = token;
  }

  /// @param parameters names and values in turn
  public Told ask(String question, Object... parameters) {
    return ask(200, question, parameters);
  }

  public Told ask(int status, String question, Object... parameters) {
    StringBuilder path = new StringBuilder("/api/" + question + "?");
    for (int i = 0; i < parameters.length; i += 2) {
      path.append(parameters[i])
          .append('=')
          .append(URLEncoder.encode(parameters[i + 1].toString(), UTF_8))
          .append('&');
    }
    HttpResponse<String> answer;
    Retry retry = Retry.every(Duration.ofMillis(1)).within(Duration.ofMinutes(3));
    do {
      answer = get(path.toString(), "Authorization", "Bearer " + token);
    } while (answer.statusCode() == 202 && !retry.isOver());
    assertEquals(status, answer.statusCode(), path + ": " + answer.body());
    return new Told(PlainJson.find(Bytes.ofUtf8(answer.body())).orElseThrow());
  }

  /// @param headers names and values in turn
  public HttpResponse<String> get(String path, String... headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + path));
    try {
      return http.send(
          (headers.length == 0 ? request : request.headers(headers)).build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException | InterruptedException failure) {
      throw new AssertionError(failure);
    }
  }

  /// {@return the ids of all keys below a folder, from every page of every subfolder}
  public List<String> walk(String at, String folder) {
    List<String> keys = new ArrayList<>();
    Told answer = ask("keys", "at", at, "folder", folder);
    long count = answer.number("keys");
    while (true) {
      for (Told entry : answer.all("entries")) {
        List<String> below =
            entry.text("isFolder").equals("true")
                ? walk(at, entry.text("id"))
                : List.of(entry.text("id"));
        assertEquals(entry.number("keys"), below.size(), entry::toString);
        keys.addAll(below);
      }
      if (answer.at("next").node() instanceof Node.Literal) {
        assertEquals(count, keys.size(), folder);
        return keys;
      }
      answer = ask("keys", "at", at, "folder", folder, "after", answer.text("next"));
    }
  }

  @Override
  public void close() throws IOException {
    http.close();
  }
}
