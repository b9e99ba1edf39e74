package io.fireweed.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// A relay on loopback whose connections share 1 Gbit/s in each direction, without added latency.
///
/// It moves large pieces outside the heap, which costs little processor time. Unlike a shaped
/// network device, it needs no root and leaves the server on loopback.
final class SlowLink implements AutoCloseable {
  private static final int NANOS_PER_BYTE = 8;
  private static final int PIECE_BYTES = 256 << 10;

  /// A thread that wakes late may catch up by this much, as if a switch had buffered its bytes.
  private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final ServerSocketChannel listener = ServerSocketChannel.open();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong upFreeAtNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong downFreeAtNanos = new AtomicLong(System.nanoTime());
  private final int serverPort;

  SlowLink(int serverPort) throws IOException {
    this.serverPort = serverPort;
    listener.bind(loopback(0));
    threads.execute(this::accept);
  }

  int port() {
    return listener.socket().getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel client = listener.accept();
        threads.execute(() -> serve(client));
      }
    } catch (IOException | RejectedExecutionException closed) {
      // The link has ended.
    }
  }

  private void serve(SocketChannel client) {
    try (client;
        SocketChannel server = SocketChannel.open(loopback(serverPort))) {
      threads.execute(() -> carry(client, server, upFreeAtNanos));
      carry(server, client, downFreeAtNanos);
    } catch (IOException | RejectedExecutionException ended) {
      // The client learns of it when its connection closes.
    }
  }

  private static void carry(SocketChannel from, SocketChannel to, AtomicLong freeAtNanos) {
    ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    try (to) {
      to.setOption(StandardSocketOptions.TCP_NODELAY, true);
      while (from.read(piece.clear()) >= 0) {
        long nanos = (long) NANOS_PER_BYTE * piece.flip().remaining();
        long earliest = System.nanoTime() - CREDIT_NANOS;
        long due = freeAtNanos.updateAndGet(free -> Math.max(free, earliest) + nanos);
        LockSupport.parkNanos(due - System.nanoTime());
        while (piece.hasRemaining()) {
          to.write(piece);
        }
      }
    } catch (IOException ended) {
      // One side has hung up, and now the other learns of it.
    }
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
