package io.fireweed.server.transport;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Map;

/// One request at the peer port and its answer, by one thread.
final class PeerExchange {
  private static final String PLAIN = "text/plain; charset=utf-8";

  private final HttpText head;
  private final String method;
  private final String target;
  private final InputStream body;
  private final Connection connection;
  private final InstantSource clock;
  private final Map<String, String> standing = new LinkedHashMap<>();
  private boolean keepsConnection;
  private boolean answered;

  private PeerExchange(
      HttpText head, String[] words, InputStream body, Connection connection, InstantSource clock) {
    this.head = head;
    this.method = words[0];
    this.target = words[1];
    this.body = body;
    this.connection = connection;
    this.clock = clock;
    this.keepsConnection = words[2].equals("HTTP/1.1") && !head.lists("connection", "close");
  }

  /// Begins an exchange whose head has come.
  ///
  /// @throws HttpText.MalformedException if it is no request
  static PeerExchange of(HttpText head, Connection connection, InstantSource clock)
      throws IOException {
    String[] words = head.first().split(" ", -1);
    if (words.length != 3 || words[0].isEmpty() || !words[2].startsWith("HTTP/1.")) {
      throw new HttpText.MalformedException("not a request line");
    }
    InputStream body;
    if (head.lists("transfer-encoding", "chunked")) {
      body = new ChunkedInput(connection.in());
    } else if (head.headers().containsKey("transfer-encoding")) {
      throw new HttpText.MalformedException("unknown Transfer-Encoding");
    } else {
      body = new SizedInput(connection.in(), head.contentLength().orElse(0L));
    }
    PeerExchange exchange = new PeerExchange(head, words, body, connection, clock);
    if (head.lists("expect", "100-continue")) {
      connection.out().write(HttpText.write("HTTP/1.1 100 Continue", Map.of()));
    }
    return exchange;
  }

  HttpText head() {
    return head;
  }

  String method() {
    return method;
  }

  /// {@return path and query as they came}
  String target() {
    return target;
  }

  /// {@return the target without its query}
  String path() {
    int question = target.indexOf('?');
    return question < 0 ? target : target.substring(0, question);
  }

  InputStream body() {
    return body;
  }

  Connection connection() {
    return connection;
  }

  /// {@return whether the next request may come over the same connection}
  boolean keepsConnection() {
    return keepsConnection && answered;
  }

  /// No other request is answered on this connection.
  void beLast() {
    keepsConnection = false;
  }

  /// Adds a header to whatever the answer will be.
  void standing(String name, String value) {
    standing.put(name, value);
  }

  /// Answers with an error in Go's manner: one line of text.
  void refuse(int status, String text) throws IOException {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Content-Type", PLAIN);
    headers.put("X-Content-Type-Options", "nosniff");
    answer(status, headers, (text + "\n").getBytes(StandardCharsets.UTF_8));
  }

  void refuseMethod(String allowed) throws IOException {
    standing("Allow", allowed);
    refuse(405, "Method Not Allowed");
  }

  /// Answers with all there is to say.
  void answer(int status, Map<String, String> headers, byte[] content) throws IOException {
    Map<String, String> all = begin(headers);
    boolean hasBody = status != 204 && status != 304;
    if (hasBody) {
      all.put("Content-Length", "" + content.length);
    }
    byte[] first = HttpText.write(statusLine(status), all);
    int length = hasBody && !method.equals("HEAD") ? content.length : 0;
    byte[] bytes = java.util.Arrays.copyOf(first, first.length + length);
    System.arraycopy(content, 0, bytes, first.length, length);
    connection.out().write(bytes);
  }

  /// Sends the head of an answer whose body comes in chunks, as [ChunkedOutput] writes them.
  void open(int status, Map<String, String> headers) throws IOException {
    Map<String, String> all = begin(headers);
    all.put("Transfer-Encoding", "chunked");
    connection.out().write(HttpText.write(statusLine(status), all));
  }

  private Map<String, String> begin(Map<String, String> headers) {
    answered = true;
    Map<String, String> all = new LinkedHashMap<>(standing);
    all.putAll(headers);
    all.put("Date", date(clock.instant()));
    if (!keepsConnection) {
      all.put("Connection", "close");
    }
    return all;
  }

  private static String date(Instant now) {
    return DateTimeFormatter.RFC_1123_DATE_TIME.format(now.atOffset(ZoneOffset.UTC));
  }

  private static String statusLine(int status) {
    String phrase =
        switch (status) {
          case 200 -> "OK";
          case 204 -> "No Content";
          case 400 -> "Bad Request";
          case 403 -> "Forbidden";
          case 404 -> "Not Found";
          case 405 -> "Method Not Allowed";
          case 408 -> "Request Timeout";
          case 410 -> "Gone";
          case 412 -> "Precondition Failed";
          case 413 -> "Request Entity Too Large";
          case 500 -> "Internal Server Error";
          case 503 -> "Service Unavailable";
          default -> "Status";
        };
    return "HTTP/1.1 " + status + " " + phrase;
  }
}
