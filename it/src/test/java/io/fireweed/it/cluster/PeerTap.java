package io.fireweed.it.cluster;

import io.fireweed.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Stands in front of a peer port: notes how requests and answers begin, and loses or slows the
/// connections whose latest request is of some kind.
final class PeerTap implements AutoCloseable {
  static final Predicate<String> NONE = _ -> false;

  private static final int PIECE_BYTES = 16 << 10;
  private static final int HEAD_BYTES = 1024;

  /// A slow connection never pauses so long that a member would cut it.
  private static final int SLOW_PIECE_BYTES = 64;
  private static final Duration SLOW_PAUSE = Duration.ofMillis(100);

  private final ServerSocket entry;
  private final int target = FreePorts.one();
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final Queue<String> heads = new ConcurrentLinkedQueue<>();
  private volatile Predicate<String> lost = NONE;
  private volatile Predicate<String> slow = NONE;

  PeerTap(int port) throws IOException {
    entry = new ServerSocket(port, 128, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::accept);
  }

  /// {@return the port on which the member must listen}
  int target() {
    return target;
  }

  /// {@return how many requests and answers begin like that}
  long count(String start) {
    return heads.stream().filter(head -> head.startsWith(start)).count();
  }

  /// Nothing arrives over such connections, not even their end.
  void lose(Predicate<String> requests) {
    lost = requests;
  }

  void slow(Predicate<String> requests) {
    slow = requests;
  }

  /// Ends all connections, and loses nothing of the next ones.
  void cut() {
    open.forEach(this::end);
    lost = NONE;
    open.forEach(this::end); // Those that were begun in between have lost their request.
  }

  private void accept() {
    try {
      while (true) {
        Socket caller = entry.accept();
        open.add(caller);
        Thread.ofVirtual().start(() -> connect(caller));
      }
    } catch (IOException closed) {
      cut();
    }
  }

  private void connect(Socket caller) {
    try {
      byte[] first = new byte[HEAD_BYTES];
      int count = Math.max(0, caller.getInputStream().read(first));
      String request = new String(first, 0, count, StandardCharsets.ISO_8859_1);
      if (lost.test(request)) {
        return;
      }
      Socket called = new Socket(InetAddress.getLoopbackAddress(), target);
      open.add(called);
      caller.setTcpNoDelay(true);
      called.setTcpNoDelay(true);
      called.getOutputStream().write(first, 0, count);
      heads.add(request);
      AtomicReference<String> latest = new AtomicReference<>(request);
      Thread.ofVirtual().start(() -> pass(latest, called, caller));
      pass(latest, caller, called);
    } catch (IOException notThere) {
      end(caller);
    }
  }

  private void pass(AtomicReference<String> request, Socket from, Socket to) {
    byte[] piece = new byte[PIECE_BYTES];
    try {
      while (true) {
        boolean isSlow = slow.test(request.get());
        int count = from.getInputStream().read(piece, 0, isSlow ? SLOW_PIECE_BYTES : PIECE_BYTES);
        if (count < 0) {
          break;
        }
        String head =
            new String(piece, 0, Math.min(count, HEAD_BYTES), StandardCharsets.ISO_8859_1);
        if (head.startsWith("GET /") || head.startsWith("POST /")) {
          request.set(head);
          heads.add(head);
        } else if (head.startsWith("HTTP/1.1 ")) {
          heads.add(head);
        }
        if (!lost.test(request.get())) {
          to.getOutputStream().write(piece, 0, count);
        }
        if (isSlow) {
          LockSupport.parkNanos(SLOW_PAUSE.toNanos());
        }
      }
    } catch (IOException gone) {
      // The same as an orderly end.
    }
    if (!lost.test(request.get())) {
      end(from);
      end(to);
    }
  }

  private void end(Socket socket) {
    open.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      // It is closed.
    }
  }

  @Override
  public void close() throws IOException {
    entry.close();
  }
}
