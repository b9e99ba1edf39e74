package io.fireweed.bench;

import io.fireweed.fixtures.LoggedProcess;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Asks the server of `fireweed ui` as the page does.
final class PageClient implements AutoCloseable {
  private static final Pattern ADDRESS = Pattern.compile("the page is at (\\S+)/\\?token=(\\w+)");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final MatchResult address;

  /// @param process waits until this has printed the address
  PageClient(LoggedProcess process) {
    process.awaitLog("the page is at");
    this.address = ADDRESS.matcher(process.log()).results().findFirst().orElseThrow();
  }

  /// {@return the answer, however long it takes}
  String ask(String question) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address.group(1) + "/api/" + question))
            .header("Authorization", "Bearer " + address.group(2))
            .build();
    try {
      HttpResponse<String> answer;
      do {
        answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      } while (answer.statusCode() == 202);
      if (answer.statusCode() != 200) {
        throw new IOException(question + ": expected an answer, found " + answer.body());
      }
      return answer.body();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  /// {@return the seconds until all of some questions are answered, one after the other}
  double time(String... questions) throws IOException {
    long start = System.nanoTime();
    for (String question : questions) {
      String _ = ask(question);
    }
    return (System.nanoTime() - start) / 1e9;
  }

  @Override
  public void close() {
    http.close();
  }
}
