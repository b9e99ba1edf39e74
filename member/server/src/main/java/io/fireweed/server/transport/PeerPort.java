package io.fireweed.server.transport;

import io.fireweed.format.pem.CertificateNames;
import io.fireweed.host.Waiting;
import io.fireweed.net.PortUrl;
import io.fireweed.net.http.HttpRoutes;
import io.fireweed.net.port.PortOptions.SocketReuse;
import io.fireweed.net.tls.CommonNames;
import io.fireweed.server.cluster.PeerVersion;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The ports for other members: bound first, and served when there is somebody to answer. Who
/// connects in between is taken in by the system and waits.
///
/// HTTP/1.1 alone, one thread a connection. A single read or write that takes longer than the
/// settings allow ends a connection, so a body may last as long as it moves.
public final class PeerPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);

  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final Duration HEAD = Duration.ofSeconds(20);

  /// Far more than members need, far less than would hurt.
  private static final int MAX_CONNECTIONS = 4096;

  /// Of a body that nobody wants, so that its sender sees why.
  private static final long MAX_UNWANTED_BYTES = 16L << 20;

  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(50);

  private record Bound(PortUrl url, Listener listener) {}

  /// What is served.
  private record Served(PeerTransport transport, RaftPaths raft, HttpRoutes others) {}

  private final List<Bound> ports = new ArrayList<>();
  private final PeerTls tls;
  private final Duration read;
  private final Duration write;
  private final InstantSource clock;
  private final Watchdog watchdog = new Watchdog();
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  private PeerPort(PeerTls tls, Duration read, Duration write, InstantSource clock) {
    this.tls = tls;
    this.read = read;
    this.write = write;
    this.clock = clock;
  }

  /// Binds every port, or none. Nobody is answered yet.
  ///
  /// @param read how long a single read may take
  /// @param write how long a single write may take
  /// @throws BindException if a port cannot be had, in the words of etcd
  public static PeerPort bind(
      List<PortUrl> urls,
      SocketReuse reuse,
      PeerTls tls,
      Duration read,
      Duration write,
      InstantSource clock)
      throws IOException {
    PeerPort port = new PeerPort(tls, read, write, clock);
    boolean bound = false;
    try {
      for (PortUrl url : urls) {
        port.bind(url, reuse);
      }
      bound = true;
    } finally {
      if (!bound) {
        port.close();
      }
    }
    return port;
  }

  private void bind(PortUrl url, SocketReuse reuse) throws IOException {
    if (url.scheme().secure() && !tls.canAnswer()) {
      throw new IOException(
          "cannot listen on TLS for " + url.address() + ": KeyFile and CertFile are not presented");
    }
    try {
      ports.add(new Bound(url, Listener.at(url, reuse)));
    } catch (IOException e) {
      String words = String.valueOf(e.getMessage());
      int note = words.indexOf(" (");
      BindException told =
          new BindException(
              "listen %s %s: bind: %s"
                  .formatted(
                      url.scheme().local() ? "unix" : "tcp",
                      url.address(),
                      (note < 0 ? words : words.substring(0, note)).toLowerCase(Locale.ROOT)));
      var _ = told.initCause(e);
      throw told;
    }
  }

  /// {@return where the ports are, in the order of the URLs}
  public List<SocketAddress> addresses() {
    return ports.stream().map(port -> port.listener().address()).toList();
  }

  /// Answers from now on, those first who wait.
  ///
  /// @param others answer everything that is not raft's
  public void serve(PeerTransport transport, HttpRoutes others) {
    Served served = new Served(transport, new RaftPaths(transport), others);
    for (Bound port : ports) {
      Thread.ofPlatform()
          .daemon()
          .name("peer-port-" + port.url().port())
          .start(() -> accept(port, served));
    }
  }

  private void accept(Bound port, Served served) {
    while (!closed) {
      try {
        Socket socket = port.listener().accept();
        if (connections.size() >= MAX_CONNECTIONS) {
          LOG.atWarn().addKeyValue("limit", MAX_CONNECTIONS).log("too many connections of peers");
          socket.close();
          continue;
        }
        Thread _ =
            Thread.ofVirtual().name("peer-call").start(() -> converse(socket, port.url(), served));
      } catch (IOException e) {
        if (!closed) {
          // Out of descriptors, perhaps: others may give some back.
          LOG.atWarn().addKeyValue("error", Words.of(e)).log("cannot accept a peer's connection");
          var _ = Waiting.hasPaused(ACCEPT_PAUSE);
        }
      }
    }
  }

  private void converse(Socket socket, PortUrl url, Served served) {
    try (Connection connection = new Connection(socket, watchdog, read, write)) {
      connections.add(connection);
      try {
        if (!closed && greet(connection, socket, url)) {
          String name = commonName(connection);
          boolean goesOn = true;
          while (goesOn) {
            goesOn = answerNext(connection, served, name);
          }
        }
      } finally {
        connections.remove(connection);
      }
    } catch (IOException e) {
      LOG.atDebug().addKeyValue("error", Words.of(e)).log("a peer's connection ended");
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("cannot answer a peer");
    }
  }

  /// {@return whether the caller may ask}
  private boolean greet(Connection connection, Socket raw, PortUrl url) {
    if (!url.scheme().secure()) {
      return true;
    }
    Optional<X509Certificate> caller = Optional.empty();
    try {
      connection.secure(tls.answer(raw));
      caller = certificate(connection);
      if (caller.isPresent()
          && tls.checksCallersAddress()
          && raw.getRemoteSocketAddress() instanceof InetSocketAddress from) {
        CallerCheck.require(caller.get(), from.getAddress());
      }
      return true;
    } catch (IOException | CertificateException e) {
      LOG.atWarn()
          .addKeyValue("remote-addr", connection.remoteText())
          .addKeyValue("ip-addresses", caller.map(CertificateNames::addresses).orElse(List.of()))
          .addKeyValue("dns-names", caller.map(CertificateNames::dnsNames).orElse(List.of()))
          .addKeyValue("error", refusal(e))
          .log("rejected connection on peer endpoint");
      return false;
    }
  }

  private static String refusal(Exception failure) {
    if (failure instanceof EOFException) {
      return "EOF";
    }
    Throwable deepest = failure;
    for (int depth = 0; depth < 8 && deepest.getCause() != null; depth++) {
      deepest = deepest.getCause();
    }
    String words = Words.of(deepest);
    return words.startsWith("Unsupported or unrecognized SSL message")
        ? "tls: first record does not look like a TLS handshake"
        : words;
  }

  private static Optional<X509Certificate> certificate(Connection connection) {
    if (connection.socket() instanceof SSLSocket secured) {
      try {
        if (secured.getSession().getPeerCertificates()[0] instanceof X509Certificate found) {
          return Optional.of(found);
        }
      } catch (SSLPeerUnverifiedException none) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  private static String commonName(Connection connection) {
    return certificate(connection).flatMap(CommonNames::commonName).orElse("");
  }

  /// {@return whether another request may follow}
  private boolean answerNext(Connection connection, Served served, String commonName)
      throws IOException {
    connection.endAfter(HEAD);
    connection.readWithin(IDLE);
    Optional<HttpText> head;
    try {
      head = HttpText.read(connection.in());
    } catch (HttpText.MalformedException e) {
      refuseMalformed(connection);
      return false;
    }
    if (head.isEmpty()) {
      return false;
    }
    connection.endWheneverItDoes();
    connection.readWithin(read);
    PeerExchange exchange;
    try {
      exchange = PeerExchange.of(head.get(), connection, clock);
    } catch (HttpText.MalformedException e) {
      refuseMalformed(connection);
      return false;
    }
    if (RaftPaths.take(exchange.path())) {
      served.raft().answer(exchange);
    } else {
      exchange.standing(PeerVersion.OURS, "true");
      RoutedReply.answer(exchange, served.others(), commonName);
    }
    return passOver(exchange.body()) && exchange.keepsConnection();
  }

  private static void refuseMalformed(Connection connection) throws IOException {
    String answer =
        "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\n"
            + "Connection: close\r\n\r\n400 Bad Request";
    connection.out().write(answer.getBytes(java.nio.charset.StandardCharsets.US_ASCII));
  }

  /// Reads what is left of a body: who is cut off while it sends does not see the answer.
  ///
  /// @return whether that was all
  private static boolean passOver(InputStream body) throws IOException {
    byte[] piece = new byte[16 << 10];
    for (long passed = 0; passed < MAX_UNWANTED_BYTES; ) {
      int count = body.read(piece);
      if (count < 0) {
        return true;
      }
      passed += count;
    }
    return false;
  }

  /// Nobody is answered any more. What is on its way is cut.
  @Override
  public void close() {
    closed = true;
    for (Bound port : ports) {
      try {
        port.listener().close();
      } catch (IOException e) {
        LOG.atDebug().addKeyValue("error", Words.of(e)).log("cannot close a peer port");
      }
    }
    connections.forEach(Connection::close);
  }
}
