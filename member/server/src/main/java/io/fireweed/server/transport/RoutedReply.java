package io.fireweed.server.transport;

import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.HttpHead;
import io.fireweed.net.http.HttpReply;
import io.fireweed.net.http.HttpRoutes;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Lets the member's other routes answer a request at the peer port. They may do that by any
/// thread; the one of the connection waits and writes.
final class RoutedReply implements HttpReply {
  /// Longer than any route takes: those that wait for a leader give up after seven seconds.
  private static final long PATIENCE_SECONDS = 60;

  private static final int MAX_PIECE_BYTES = 64 << 10;
  private static final int MAX_WAITING = 16;

  /// What leaves next.
  private sealed interface Part {
    record Whole(HttpAnswer answer, Runnable whenLeft) implements Part {}

    record Open(int status, String contentType) implements Part {}

    record Piece(ByteBuffer bytes) implements Part {}

    record Close() implements Part {}

    record Task(Runnable task) implements Part {}
  }

  private final BlockingQueue<Part> parts = new LinkedBlockingQueue<>();
  private volatile boolean gone;

  private RoutedReply() {}

  /// Answers a request by `routes`.
  static void answer(PeerExchange exchange, HttpRoutes routes, String commonName)
      throws IOException {
    Optional<HttpHead> head = head(exchange, commonName);
    if (head.isEmpty()) {
      exchange.refuse(400, "400 Bad Request");
      return;
    }
    RoutedReply reply = new RoutedReply();
    HttpBody receiver = routes.begin(head.get(), reply);
    boolean whole = false;
    try {
      InputStream body = exchange.body();
      for (byte[] piece = body.readNBytes(MAX_PIECE_BYTES);
          piece.length > 0;
          piece = body.readNBytes(MAX_PIECE_BYTES)) {
        receiver.piece(piece);
      }
      receiver.end();
      reply.write(exchange);
      whole = true;
    } finally {
      reply.end();
      if (!whole) {
        receiver.gone();
      }
    }
  }

  private static Optional<HttpHead> head(PeerExchange exchange, String commonName) {
    try {
      String path = decoded(exchange.path());
      String target = exchange.target();
      int question = target.indexOf('?');
      Map<String, List<String>> query = new HashMap<>();
      for (String pair : (question < 0 ? "" : target.substring(question + 1)).split("&")) {
        if (!pair.isEmpty()) {
          int equals = pair.indexOf('=');
          String name = equals < 0 ? pair : pair.substring(0, equals);
          String value = equals < 0 ? "" : pair.substring(equals + 1);
          query
              .computeIfAbsent(
                  URLDecoder.decode(name, StandardCharsets.UTF_8), ignored -> new ArrayList<>())
              .add(URLDecoder.decode(value, StandardCharsets.UTF_8));
        }
      }
      return Optional.of(
          new HttpHead(exchange.method(), path, query, exchange.head().headers(), commonName));
    } catch (IllegalArgumentException badEscape) {
      return Optional.empty();
    }
  }

  /// In a path a plus is a plus.
  private static String decoded(String path) {
    return URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private void write(PeerExchange exchange) throws IOException {
    ChunkedOutput out = new ChunkedOutput(exchange.connection().out());
    while (true) {
      Part next = next();
      switch (next) {
        case Part.Whole(HttpAnswer answer, Runnable whenLeft) -> {
          try {
            exchange.answer(answer.status(), answer.headers(), answer.body());
          } finally {
            whenLeft.run();
          }
          return;
        }
        case Part.Open(int status, String contentType) ->
            exchange.open(status, Map.of("Content-Type", contentType));
        case Part.Piece(ByteBuffer bytes) -> {
          out.write(bytes);
          out.flush();
        }
        case Part.Close() -> {
          out.end();
          return;
        }
        case Part.Task(Runnable task) -> task.run();
      }
    }
  }

  private Part next() throws IOException {
    try {
      Part next = parts.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
      if (next == null) {
        throw new IOException("a route does not answer");
      }
      return next;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /// What waits is of no use any more, but those who wait for it must know.
  private void end() {
    gone = true;
    for (Part left = parts.poll(); left != null; left = parts.poll()) {
      switch (left) {
        case Part.Whole(HttpAnswer _, Runnable whenLeft) -> whenLeft.run();
        case Part.Task(Runnable task) -> task.run();
        case Part.Open _, Part.Piece _, Part.Close _ -> {}
      }
    }
  }

  private void add(Part part) {
    parts.add(part);
    if (gone) {
      end();
    }
  }

  @Override
  public void send(HttpAnswer answer) {
    send(answer, () -> {});
  }

  @Override
  public void send(HttpAnswer answer, Runnable whenLeft) {
    add(new Part.Whole(answer, whenLeft));
  }

  @Override
  public void open(int status, String contentType) {
    add(new Part.Open(status, contentType));
  }

  @Override
  public void piece(byte[] bytes) {
    add(new Part.Piece(ByteBuffer.wrap(bytes)));
  }

  @Override
  public void close() {
    add(new Part.Close());
  }

  @Override
  public boolean hasRoom() {
    return !gone && parts.size() < MAX_WAITING;
  }

  @Override
  public void whenRoom(Runnable task) {
    add(new Part.Task(task));
  }
}
