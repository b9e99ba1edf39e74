package io.fireweed.it.node.ordinary;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.fixtures.Eventually;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A webhook that keeps the alarms which agents post.
final class AlarmInbox implements AutoCloseable {
  private final HttpServer server;
  private final Queue<String> alarms = new ConcurrentLinkedQueue<>();

  AlarmInbox() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (body.contains("\"event\":\"alarm\"")) {
              alarms.add(body);
            }
            exchange.sendResponseHeaders(204, -1);
          }
        });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  void await(AgentAlarm.Kind kind) {
    Eventually.within(
        Site.PATIENCE,
        () -> "the alarm " + kind.word() + " among " + alarms,
        () -> alarms.stream().anyMatch(of(kind)));
  }

  /// {@return the bodies that have come since the last call}
  List<String> take() {
    return Stream.generate(alarms::poll).takeWhile(Objects::nonNull).toList();
  }

  /// {@return a test for the JSON of an alarm of that kind}
  static Predicate<String> of(AgentAlarm.Kind kind) {
    return body -> body.contains("\"kind\":\"" + kind.word() + "\"");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
