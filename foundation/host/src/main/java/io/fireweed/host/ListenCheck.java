package io.fireweed.host;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/// Finds out whether a server could listen on a port.
public final class ListenCheck {
  private ListenCheck() {}

  /// Binds without listening. A process that another thread is starting holds a copy of every
  /// socket for a moment, and the copy of a listening socket would block the port.
  ///
  /// @throws java.net.BindException if the port is taken, or the address is not this machine's
  public static void requireFree(InetSocketAddress address) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
    }
  }
}
