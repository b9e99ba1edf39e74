package io.fireweed.undo.serve;

import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.ListenCheck;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/// Where clients connect.
public sealed interface Entrance {
  /// Who can connect. Nobody is asked for a password.
  enum Audience {
    /// The user that serves, and root.
    USER,
    /// Every user of this machine.
    MACHINE,
    /// Everybody who can reach the address.
    NETWORK
  }

  /// A socket in a private directory.
  record Private() implements Entrance {}

  /// The same socket, under a name that the user chose.
  record Named(Path path) implements Entrance {
    public Named {
      path = path.toAbsolutePath();
    }
  }

  /// A port, without TLS.
  record Tcp(InetAddress address, int port) implements Entrance {
    public Tcp {
      if (port < 1 || port > 65_535) {
        throw new IllegalArgumentException("port " + port);
      }
    }

    String host() {
      return address.getHostAddress();
    }

    String url() {
      return "http://"
          + (address instanceof Inet6Address ? "[" + host() + "]" : host())
          + ":"
          + port;
    }

    private void requireBindable() {
      try {
        ListenCheck.requireFree(new InetSocketAddress(address, port));
      } catch (IOException taken) {
        throw new RefusedException(
            "cannot listen on " + url() + ": " + FailureText.of(taken),
            "give another address or port to --listen");
      }
    }
  }

  default Audience audience() {
    return switch (this) {
      case Private _, Named _ -> Audience.USER;
      case Tcp tcp -> tcp.address().isLoopbackAddress() ? Audience.MACHINE : Audience.NETWORK;
    };
  }

  /// @throws RefusedException if something else is there
  default void requireFree() throws IOException {
    switch (this) {
      case Private _ -> {}
      case Named(Path path) -> SocketLink.requireFree(path);
      case Tcp tcp -> tcp.requireBindable();
    }
  }
}
