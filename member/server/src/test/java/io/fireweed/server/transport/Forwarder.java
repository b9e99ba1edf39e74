package io.fireweed.server.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Stands between two members and passes on what they send, or loses it, or cuts them off.
final class Forwarder implements AutoCloseable {
  /// What happens to bytes.
  enum Mode {
    PASS,
    /// The connections stay open, and nothing arrives.
    SWALLOW,
    /// Nothing is read, so that senders find no room in the end.
    STAND_STILL
  }

  private final ServerSocket entry;
  private final int target;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private volatile Mode mode = Mode.PASS;
  private volatile long allowedBytes = Long.MAX_VALUE;

  Forwarder(int port, int target) throws IOException {
    this.entry = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    this.target = target;
    Thread.ofPlatform().daemon().name("forwarder").start(this::accept);
  }

  void become(Mode next) {
    mode = next;
  }

  /// Each direction of a connection stands still once it has passed on so much.
  void standStillAfter(long bytes) {
    allowedBytes = bytes;
  }

  /// Ends all connections there are.
  void cut() {
    for (Socket socket : open) {
      close(socket);
    }
  }

  private void accept() {
    while (!entry.isClosed()) {
      try {
        Socket caller = entry.accept();
        open.add(caller);
        Socket called = new Socket(InetAddress.getLoopbackAddress(), target);
        open.add(called);
        Thread.ofPlatform().daemon().start(() -> pass(caller, called));
        Thread.ofPlatform().daemon().start(() -> pass(called, caller));
      } catch (IOException e) {
        cutUnreachable();
      }
    }
  }

  private void cutUnreachable() {
    open.removeIf(Socket::isClosed);
  }

  private void pass(Socket from, Socket to) {
    byte[] piece = new byte[16 << 10];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      long passed = 0;
      for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
        while ((mode == Mode.STAND_STILL || passed >= allowedBytes) && !from.isClosed()) {
          Thread.onSpinWait();
          java.util.concurrent.locks.LockSupport.parkNanos(5_000_000);
        }
        if (mode == Mode.PASS) {
          out.write(piece, 0, count);
          passed += count;
        }
      }
    } catch (IOException e) {
      // One of both is gone, so the other shall know.
    }
    if (mode != Mode.SWALLOW) {
      close(from);
      close(to);
    }
  }

  private void close(Socket socket) {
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
    cut();
  }
}
