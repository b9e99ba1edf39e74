package io.fireweed.server.proxy;

import io.fireweed.host.Waiting;
import io.fireweed.net.PortUrl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Joins each connection to one endpoint after the other, and looks at none of its bytes.
public final class TcpGateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TcpGateway.class);
  private static final int BACKLOG = 4096;
  private static final int DIAL_MILLIS = 5000;
  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

  private final ServerSocket port;
  private final List<PortUrl> endpoints;
  private final Duration retryDelay;
  private final Map<PortUrl, Long> failedAtNanos = new ConcurrentHashMap<>();
  private final AtomicInteger turn = new AtomicInteger();

  private TcpGateway(ServerSocket port, List<PortUrl> endpoints, Duration retryDelay) {
    this.port = port;
    this.endpoints = List.copyOf(endpoints);
    this.retryDelay = retryDelay;
  }

  /// @param retryDelay how long an endpoint that failed is tried only after all others
  /// @throws IOException if the port cannot be had, or an endpoint is unknown or the gateway itself
  public static TcpGateway start(PortUrl listen, List<PortUrl> endpoints, Duration retryDelay)
      throws IOException {
    InetAddress own = InetAddress.getByName(listen.host());
    for (PortUrl endpoint : endpoints) {
      requireElsewhere(endpoint, own, listen);
    }
    ServerSocket port;
    try {
      port = new ServerSocket(listen.port(), BACKLOG, own);
    } catch (IOException e) {
      throw new IOException(
          "listen tcp "
              + listen.address()
              + ": bind: "
              + String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT),
          e);
    }
    TcpGateway gateway = new TcpGateway(port, endpoints, retryDelay);
    Thread.ofPlatform().daemon().name("gateway").start(gateway::accept);
    LOG.atInfo()
        .addKeyValue("endpoints", endpoints.stream().map(PortUrl::address).toList())
        .log("ready to proxy client requests");
    return gateway;
  }

  private static void requireElsewhere(PortUrl endpoint, InetAddress own, PortUrl listen)
      throws IOException {
    InetAddress[] addresses;
    try {
      addresses = InetAddress.getAllByName(endpoint.host());
    } catch (UnknownHostException e) {
      throw new IOException("failed to resolve endpoint host: " + endpoint.host(), e);
    }
    for (InetAddress address : addresses) {
      boolean isHere =
          address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
      if (endpoint.port() == listen.port()
          && (address.equals(own) || (own.isAnyLocalAddress() && isHere))) {
        throw new IOException(
            "SRV or endpoint (%s) should not resolve to the gateway listen addr (%s)"
                .formatted(endpoint.address(), listen.address()));
      }
    }
  }

  private void accept() {
    while (!port.isClosed()) {
      try {
        Socket client = port.accept();
        Thread.startVirtualThread(() -> serve(client));
      } catch (IOException e) {
        if (!port.isClosed()) {
          LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to accept a connection");
          var _ = Waiting.hasPaused(ACCEPT_PAUSE);
        }
      }
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket member = dial()) {
      for (Socket socket : List.of(client, member)) {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
      }
      Thread.startVirtualThread(() -> passRequests(client, member));
      member.getInputStream().transferTo(client.getOutputStream());
    } catch (IOException e) {
      ended(e);
    }
  }

  /// A client that has said all still gets its answer.
  private static void passRequests(Socket client, Socket member) {
    try {
      try {
        client.getInputStream().transferTo(member.getOutputStream());
        member.shutdownOutput();
      } catch (IOException broken) {
        member.close();
      }
    } catch (IOException e) {
      ended(e);
    }
  }

  private static void ended(IOException why) {
    LOG.atDebug().addKeyValue("error", why.getMessage()).log("connection ended");
  }

  private Socket dial() throws IOException {
    for (PortUrl endpoint : candidates()) {
      Socket member = new Socket(Proxy.NO_PROXY);
      try {
        member.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), DIAL_MILLIS);
        if (failedAtNanos.remove(endpoint) != null) {
          LOG.atInfo().addKeyValue("address", endpoint.address()).log("activated");
        }
        return member;
      } catch (IOException e) {
        member.close();
        if (failedAtNanos.put(endpoint, System.nanoTime()) == null) {
          LOG.atWarn()
              .addKeyValue("address", endpoint.address())
              .addKeyValue("error", e.getMessage())
              .log("deactivated endpoint");
        }
      }
    }
    throw new IOException("no endpoint answers");
  }

  private List<PortUrl> candidates() {
    List<PortUrl> active = new ArrayList<>();
    List<PortUrl> resting = new ArrayList<>();
    for (PortUrl endpoint : endpoints) {
      Long failed = failedAtNanos.get(endpoint);
      boolean rests = failed != null && System.nanoTime() - failed < retryDelay.toNanos();
      (rests ? resting : active).add(endpoint);
    }
    Collections.rotate(active, -turn.getAndIncrement());
    active.addAll(resting);
    return active;
  }

  /// Lets nobody in any more. Connections last until one side ends them.
  @Override
  public void close() {
    try {
      port.close();
    } catch (IOException e) {
      ended(e);
    }
  }
}
