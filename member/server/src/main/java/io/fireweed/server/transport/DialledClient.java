package io.fireweed.server.transport;

import io.fireweed.net.PortUrl;
import io.fireweed.server.config.BadSettingException;
import io.fireweed.server.config.UrlText;
import io.fireweed.server.peer.PeerClient;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Asks other members over connections that it keeps for a moment, as many as there are questions
/// at the same time.
public final class DialledClient implements PeerClient {
  /// Longer answers are refused, as by etcd.
  private static final int MAX_ANSWER_BYTES = 100 << 20;

  /// Members close connections that were idle for 5 s; one that is used again must be far from it,
  /// for a question that meets the closing gets no answer and may have been heard.
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// What only reads is asked again then. So a probe every 4 s needs no new handshake.
  private static final long READ_IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(4700);

  private static final int MAX_IDLE = 32;

  /// For a single read or write: each question has one for all of it.
  private static final Duration NO_LIMIT = Duration.ofDays(1);

  private record Idle(Connection connection, long sinceNanos) {}

  private final Dialler dialler;
  private final Map<PortUrl, Deque<Idle>> idle = new HashMap<>();

  /// @param tls what members prove to each other
  public DialledClient(PeerTls tls) {
    this(new Dialler(tls, new Watchdog(), NO_LIMIT, NO_LIMIT));
  }

  private DialledClient(Dialler dialler) {
    this.dialler = dialler;
  }

  @Override
  public Answer ask(Question question, Duration limit) throws IOException {
    PortUrl url = url(question.url());
    long until = System.nanoTime() + limit.toNanos();
    Optional<Connection> kept =
        take(url, question.method().equals("GET") ? READ_IDLE_NANOS : IDLE_NANOS);
    if (kept.isPresent()) {
      try {
        return ask(kept.get(), url, question, until);
      } catch (EOFException | java.net.SocketException e) {
        // Closed in the meantime. What only reads may be asked again.
        if (!question.method().equals("GET")) {
          throw e;
        }
      }
    }
    return ask(
        dialler.dial(url, Duration.ofNanos(until - System.nanoTime())), url, question, until);
  }

  private static PortUrl url(String text) throws IOException {
    try {
      return UrlText.parse(text);
    } catch (BadSettingException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private Answer ask(Connection connection, PortUrl url, Question question, long until)
      throws IOException {
    boolean keeps = false;
    try {
      connection.endAfter(Duration.ofNanos(Math.max(0, until - System.nanoTime())));
      connection.out().write(bytes(url, question));
      Read read = read(connection.in());
      keeps = read.keepsConnection();
      return read.answer();
    } finally {
      if (keeps) {
        keep(url, connection);
      } else {
        connection.close();
      }
    }
  }

  /// An answer, and whether another question may follow it.
  record Read(Answer answer, boolean keepsConnection) {}

  /// {@return the next answer on a connection, all of it}
  static Read read(InputStream in) throws IOException {
    HttpText head = readHead(in);
    int status = status(head);
    Optional<InputStream> body = body(head, status, in);
    byte[] content = readAll(body.orElse(in));
    boolean keeps = body.isPresent() && !head.lists("connection", "close");
    keeps &= head.first().startsWith("HTTP/1.1");
    return new Read(new Answer(status, headers(head), content), keeps);
  }

  private static byte[] bytes(PortUrl url, Question question) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Host", url.scheme().local() ? "localhost" : url.address());
    headers.put("User-Agent", "fireweed");
    headers.putAll(question.headers());
    byte[] body = question.body();
    if (body.length > 0 || !question.method().equals("GET")) {
      headers.put("Content-Length", "" + body.length);
    }
    byte[] head = HttpText.write(question.method() + " " + question.path() + " HTTP/1.1", headers);
    byte[] all = java.util.Arrays.copyOf(head, head.length + body.length);
    System.arraycopy(body, 0, all, head.length, body.length);
    return all;
  }

  /// {@return the head of the answer itself, behind those that only say that there will be one}
  static HttpText readHead(InputStream in) throws IOException {
    for (int interim = 0; interim < 10; interim++) {
      HttpText head = HttpText.read(in).orElseThrow(() -> new EOFException("EOF"));
      if (status(head) / 100 != 1) {
        return head;
      }
    }
    throw new HttpText.MalformedException("no answer behind many interim ones");
  }

  static int status(HttpText head) throws IOException {
    String[] words = head.first().split(" ", 3);
    boolean isStatus = words.length >= 2 && words[0].startsWith("HTTP/1.");
    if (!isStatus || !words[1].matches("[1-5][0-9][0-9]")) {
      throw new HttpText.MalformedException("not a status line");
    }
    return Integer.parseInt(words[1]);
  }

  /// {@return the body; nothing, if it lasts as long as the connection}
  static Optional<InputStream> body(HttpText head, int status, InputStream in) throws IOException {
    if (status == 204 || status == 304) {
      return Optional.of(InputStream.nullInputStream());
    }
    if (head.lists("transfer-encoding", "chunked")) {
      return Optional.of(new ChunkedInput(in));
    }
    return head.contentLength().map(length -> new SizedInput(in, length));
  }

  private static byte[] readAll(InputStream body) throws IOException {
    byte[] content = body.readNBytes(MAX_ANSWER_BYTES + 1);
    if (content.length > MAX_ANSWER_BYTES) {
      throw new IOException("an answer of more than " + MAX_ANSWER_BYTES + " bytes");
    }
    return content;
  }

  private static Map<String, String> headers(HttpText head) {
    Map<String, String> first = new HashMap<>();
    head.headers().forEach((name, values) -> first.put(name, values.getFirst()));
    return first;
  }

  private synchronized Optional<Connection> take(PortUrl url, long maxIdleNanos) {
    Deque<Idle> known = idle.get(url);
    while (known != null && !known.isEmpty()) {
      Idle latest = known.removeLast();
      boolean isFresh = System.nanoTime() - latest.sinceNanos() < maxIdleNanos;
      if (isFresh && !latest.connection().isClosed()) {
        return Optional.of(latest.connection());
      }
      latest.connection().close();
    }
    return Optional.empty();
  }

  /// The watchdog closes what nobody asks for again.
  private synchronized void keep(PortUrl url, Connection connection) {
    connection.endAfter(Duration.ofNanos(READ_IDLE_NANOS));
    Deque<Idle> known = idle.computeIfAbsent(url, ignored -> new ArrayDeque<>());
    known.removeIf(each -> each.connection().isClosed());
    if (known.size() < MAX_IDLE) {
      known.addLast(new Idle(connection, System.nanoTime()));
    } else {
      connection.close();
    }
  }
}
