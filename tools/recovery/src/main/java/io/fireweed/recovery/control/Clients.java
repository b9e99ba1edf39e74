package io.fireweed.recovery.control;

import java.io.IOException;

/// The etcd clients on this machine. They must be stopped during a recovery, because they would
/// write the old state back from their caches.
public interface Clients {
  /// Stops the clients, and returns when none of them runs.
  void stop() throws IOException;

  void start() throws IOException;

  /// Starts clients that may be unable to become ready until the operator has solved a problem.
  default void startWithoutWaiting() throws IOException {
    start();
  }

  /// {@return whether this or an earlier command has stopped the clients and not started them
  /// again}
  boolean areStopped() throws IOException;
}
