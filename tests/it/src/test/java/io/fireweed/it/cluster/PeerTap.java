package io.fireweed.it.cluster;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.TcpRelay;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Stands in front of a peer port: notes how requests and answers begin, and loses, holds or slows
/// the connections whose latest request is of some kind.
final class PeerTap implements AutoCloseable {
  static final Predicate<String> NONE = _ -> false;

  private static final int HEAD_BYTES = 1024;

  /// A slow connection never pauses so long that a member would cut it.
  private static final int SLOW_PIECE_BYTES = 64;

  private static final Duration SLOW_PAUSE = Duration.ofMillis(100);

  private static final Duration HELD_PAUSE = Duration.ofMillis(2);

  private final int target = FreePorts.one();
  private final Queue<String> heads = new ConcurrentLinkedQueue<>();
  private volatile Predicate<String> lost = NONE;
  private volatile Predicate<String> slow = NONE;
  private volatile Predicate<String> held = NONE;
  private final TcpRelay relay;

  PeerTap(int port) throws IOException {
    relay = new TcpRelay(port, target, Connection::new);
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

  /// What such connections carry arrives when they are held no more.
  void hold(Predicate<String> requests) {
    held = requests;
  }

  void slow(Predicate<String> requests) {
    slow = requests;
  }

  /// Ends all connections, and loses nothing of the next ones.
  void cut() {
    relay.cut();
    lost = NONE;
    relay.cut(); // Those that were begun in between have lost their request.
  }

  @Override
  public void close() throws IOException {
    held = NONE;
    relay.close();
  }

  private final class Connection implements TcpRelay.Tap {
    private volatile String request = "";

    @Override
    public byte[] toServer(byte[] piece) {
      String head = head(piece);
      if (request.isEmpty()) {
        request = head;
      } else if (head.startsWith("GET /") || head.startsWith("POST /")) {
        request = head;
        if (!lost.test(request)) {
          heads.add(head);
        }
      }
      return pass(piece);
    }

    /// Not before: a test may kill the member as soon as it sees the request.
    @Override
    public void connected() {
      heads.add(request);
    }

    @Override
    public byte[] toCaller(byte[] piece) {
      if (head(piece).startsWith("HTTP/1.1 ")) {
        heads.add(head(piece));
      }
      return pass(piece);
    }

    @Override
    public int pieceBytes() {
      return slow.test(request) ? SLOW_PIECE_BYTES : PIECE_BYTES;
    }

    @Override
    public boolean passesEnd() {
      return !lost.test(request);
    }

    private byte[] pass(byte[] piece) {
      while (held.test(request)) {
        LockSupport.parkNanos(HELD_PAUSE.toNanos());
      }
      if (slow.test(request)) {
        LockSupport.parkNanos(SLOW_PAUSE.toNanos());
      }
      return lost.test(request) ? new byte[0] : piece;
    }

    private static String head(byte[] piece) {
      return new String(piece, 0, Math.min(piece.length, HEAD_BYTES), StandardCharsets.ISO_8859_1);
    }
  }
}
