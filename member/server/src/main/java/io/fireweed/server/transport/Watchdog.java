package io.fireweed.server.transport;

import io.fireweed.host.Waiting;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Ends connections on which something takes longer than it may. Its thread lives as long as there
/// are connections.
///
/// The timeouts of sockets know reads alone: a write to a peer that takes nothing off the network
/// would wait for a quarter of an hour.
final class Watchdog {
  private static final Duration ROUND = Duration.ofMillis(50);

  private final Set<Connection> watched = ConcurrentHashMap.newKeySet();
  private boolean awake;

  synchronized void watch(Connection connection) {
    watched.add(connection);
    if (!awake) {
      awake = true;
      Thread.ofPlatform().daemon().name("peer-watchdog").start(this::look);
    }
  }

  void forget(Connection connection) {
    watched.remove(connection);
  }

  private void look() {
    do {
      var _ = Waiting.hasPaused(ROUND);
      long now = System.nanoTime();
      watched.forEach(connection -> connection.endIfLate(now));
    } while (goesOn());
  }

  private synchronized boolean goesOn() {
    awake = !watched.isEmpty();
    return awake;
  }
}
