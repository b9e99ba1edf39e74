package io.fireweed.it.node.site;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/// Makes a machine on loopback silent: its ports neither accept nor refuse a connection, because
/// their queues are full. Its member must be stopped.
public final class SilentPorts implements AutoCloseable {
  private static final int MAX_QUEUED = 16;
  private static final int CONNECT_MILLIS = 500;

  private final List<Closeable> held = new ArrayList<>();

  public SilentPorts(Box... boxes) throws IOException {
    for (Box box : boxes) {
      for (String url : List.of(box.clientUrl, box.peerUrl)) {
        silence(new InetSocketAddress(InetAddress.getLoopbackAddress(), URI.create(url).getPort()));
      }
    }
  }

  private void silence(InetSocketAddress address) throws IOException {
    ServerSocket port = new ServerSocket();
    held.add(port);
    port.setReuseAddress(true);
    port.bind(address, 1);
    for (int queued = 0; queued < MAX_QUEUED; queued++) {
      Socket waiting = new Socket();
      held.add(waiting);
      try {
        waiting.connect(address, CONNECT_MILLIS);
      } catch (SocketTimeoutException full) {
        return;
      }
    }
    throw new AssertionError(address + " still accepts connections");
  }

  @Override
  public void close() throws IOException {
    while (!held.isEmpty()) {
      held.removeLast().close();
    }
  }
}
