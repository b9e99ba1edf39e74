package io.fireweed.server.transport;

import io.fireweed.net.PortUrl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Opens connections to peer URLs.
final class Dialler {
  private final PeerTls tls;
  private final Watchdog watchdog;
  private final Duration read;
  private final Duration write;

  /// @param read for a single read on what is opened
  /// @param write for a single write
  Dialler(PeerTls tls, Watchdog watchdog, Duration read, Duration write) {
    this.tls = tls;
    this.watchdog = watchdog;
    this.read = read;
    this.write = write;
  }

  /// {@return a connection over which HTTP can be spoken; all of it ends when `limit` is over,
  /// unless that is lifted}
  ///
  /// @throws IOException in Go's words, if there is none in time
  Connection dial(PortUrl url, Duration limit) throws IOException {
    long until = System.nanoTime() + limit.toNanos();
    if (url.scheme().local()) {
      return greet(local(url), url, until);
    }
    IOException failure = new UnknownHostException(url.host());
    for (InetAddress address : addresses(url.host(), until)) {
      try {
        return greet(connect(new InetSocketAddress(address, url.port()), until), url, until);
      } catch (IOException e) {
        failure = e;
      }
    }
    throw failure;
  }

  private Connection greet(Socket raw, PortUrl url, long until) throws IOException {
    Connection connection = new Connection(raw, watchdog, read, write);
    boolean greeted = false;
    try {
      connection.endAfter(left(until));
      if (url.scheme().secure()) {
        connection.secure(tls.call(raw, url.host(), url.port()));
      }
      greeted = true;
      return connection;
    } finally {
      if (!greeted) {
        connection.close();
      }
    }
  }

  private static Socket local(PortUrl url) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.connect(UnixDomainSocketAddress.of(Path.of(url.host())));
      return new ChannelSocket(channel);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static Socket connect(InetSocketAddress address, long until) throws IOException {
    Socket socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      socket.connect(address, Math.toIntExact(Math.max(1, left(until).toMillis())));
      return socket;
    } catch (IOException e) {
      socket.close();
      throw told(address, e);
    }
  }

  /// {@return the failure in the words that etcd's operators know}
  private static IOException told(InetSocketAddress address, IOException failure) {
    String to = "dial tcp " + Connection.text(address) + ": ";
    if (failure instanceof SocketTimeoutException) {
      return new SocketTimeoutException(to + "i/o timeout");
    }
    String words = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
    return new IOException(to + "connect: " + words, failure);
  }

  private static Duration left(long until) throws SocketTimeoutException {
    long nanos = until - System.nanoTime();
    if (nanos <= 0) {
      throw new SocketTimeoutException("i/o timeout");
    }
    return Duration.ofNanos(nanos);
  }

  /// The system's resolver knows no limit and cannot be interrupted, so it is asked by a thread
  /// that may stay behind.
  private static List<InetAddress> addresses(String host, long until) throws IOException {
    try {
      return List.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException aName) {
      CompletableFuture<List<InetAddress>> found = new CompletableFuture<>();
      Thread.ofPlatform().daemon().name("peer-resolver").start(() -> resolve(host, found));
      return await(found, host, until);
    }
  }

  private static void resolve(String host, CompletableFuture<List<InetAddress>> found) {
    try {
      found.complete(List.of(InetAddress.getAllByName(host)));
    } catch (UnknownHostException e) {
      found.completeExceptionally(e);
    }
  }

  private static List<InetAddress> await(
      CompletableFuture<List<InetAddress>> found, String host, long until) throws IOException {
    try {
      return found.get(left(until).toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new UnknownHostException("dial tcp: lookup " + host + ": no such host");
    } catch (TimeoutException e) {
      throw new SocketTimeoutException("dial tcp: lookup " + host + ": i/o timeout");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("dial tcp: lookup " + host + ": interrupted", e);
    }
  }
}
