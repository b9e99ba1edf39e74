package io.fireweed.server.cluster;

import io.fireweed.server.peer.PeerClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Members that answer what a test says, and remember what they were asked.
public final class MadeAnswers implements PeerClient {
  private final Map<String, Function<Question, Answer>> answers = new ConcurrentHashMap<>();
  private final List<Question> asked = new ArrayList<>();

  /// Lets `url` answer a path from now on.
  public MadeAnswers at(String url, String path, Function<Question, Answer> answer) {
    answers.put(url + path, answer);
    return this;
  }

  public MadeAnswers at(
      String url, String path, int status, Map<String, String> headers, String body) {
    return at(url, path, _ -> answer(status, headers, body));
  }

  public static Answer answer(int status, Map<String, String> headers, String body) {
    return new Answer(status, headers, body.getBytes(StandardCharsets.UTF_8));
  }

  public synchronized List<Question> asked() {
    return List.copyOf(asked);
  }

  @Override
  public Answer ask(Question question, Duration limit) throws IOException {
    synchronized (this) {
      asked.add(question);
    }
    Function<Question, Answer> answer = answers.get(question.url() + question.path());
    if (answer == null) {
      throw new IOException("nobody listens at " + question.url());
    }
    return answer.apply(question);
  }
}
