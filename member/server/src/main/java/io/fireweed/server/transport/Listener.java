package io.fireweed.server.transport;

import io.fireweed.net.PortUrl;
import io.fireweed.net.port.PortOptions.SocketReuse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// One address at which others can connect. Those who do before anybody accepts them wait.
interface Listener extends AutoCloseable {
  int BACKLOG = 1024;

  Socket accept() throws IOException;

  SocketAddress address();

  @Override
  void close() throws IOException;

  /// @throws IOException if the address cannot be had
  static Listener at(PortUrl url, SocketReuse reuse) throws IOException {
    return url.scheme().local() ? new OfFile(url) : new OfNetwork(url, reuse);
  }

  /// A TCP port.
  final class OfNetwork implements Listener {
    private final ServerSocket socket;

    OfNetwork(PortUrl url, SocketReuse reuse) throws IOException {
      socket = ServerSocketChannel.open().socket();
      boolean bound = false;
      try {
        if (reuse.ofPort()) {
          socket.setOption(StandardSocketOptions.SO_REUSEPORT, true);
        }
        InetSocketAddress address =
            url.host().isEmpty()
                ? new InetSocketAddress(url.port())
                : new InetSocketAddress(url.host(), url.port());
        if (address.isUnresolved()) {
          throw new IOException("lookup " + url.host() + ": no such host");
        }
        socket.bind(address, BACKLOG);
        bound = true;
      } finally {
        if (!bound) {
          socket.close();
        }
      }
    }

    @Override
    public Socket accept() throws IOException {
      Socket accepted = socket.accept();
      try {
        accepted.setTcpNoDelay(true);
        accepted.setKeepAlive(true);
      } catch (IOException alreadyGone) {
        // Whoever reads from it will see that.
      }
      return new ChannelSocket(accepted.getChannel());
    }

    @Override
    public SocketAddress address() {
      return socket.getLocalSocketAddress();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  /// A unix socket. What a killed member left at its place is no use to anybody, as in etcd.
  final class OfFile implements Listener {
    private final ServerSocketChannel channel;
    private final Path path;

    OfFile(PortUrl url) throws IOException {
      path = Path.of(url.host());
      if (Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path)) {
        Files.delete(path);
      }
      channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      boolean bound = false;
      try {
        channel.bind(UnixDomainSocketAddress.of(path), BACKLOG);
        bound = true;
      } finally {
        if (!bound) {
          channel.close();
        }
      }
    }

    @Override
    public Socket accept() throws IOException {
      return new ChannelSocket(channel.accept());
    }

    @Override
    public SocketAddress address() {
      return UnixDomainSocketAddress.of(path);
    }

    @Override
    public void close() throws IOException {
      channel.close();
      Files.deleteIfExists(path);
    }
  }
}
