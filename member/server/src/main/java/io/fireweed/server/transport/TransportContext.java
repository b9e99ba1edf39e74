package io.fireweed.server.transport;

import io.fireweed.server.metrics.NetworkMetrics;
import io.fireweed.server.peer.Inbox;
import io.fireweed.server.peer.PeerClient;

/// What everything that speaks to one member shares with all the others.
///
/// @param options who this member is
/// @param dialler opens streams
/// @param client for posts and probes
/// @param inbox where everything that happens is told
record TransportContext(
    TransportOptions options,
    Dialler dialler,
    PeerClient client,
    NetworkMetrics metrics,
    Inbox inbox) {
  /// {@return the own id, as labels and log lines show it}
  String self() {
    return options.member().toString();
  }
}
