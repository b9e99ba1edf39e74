package io.fireweed.server.config;

import io.fireweed.format.peers.PeerUrl;
import io.fireweed.net.PortUrl;
import java.util.List;

/// Where a member listens, and what it tells others about that.
///
/// @param listenPeer for other members
/// @param listenClient for clients: gRPC, and HTTP too unless `listenClientHttp` names addresses
/// @param listenClientHttp for clients that speak HTTP only
/// @param listenMetrics for `/metrics` and the health routes, beside the clients' addresses
/// @param advertisePeer what a new cluster is told for this member, `--initial-advertise-peer-urls`
/// @param advertiseClient what clients are told
public record Urls(
    List<PortUrl> listenPeer,
    List<PortUrl> listenClient,
    List<PortUrl> listenClientHttp,
    List<PortUrl> listenMetrics,
    List<PeerUrl> advertisePeer,
    List<PortUrl> advertiseClient) {
  public Urls {
    listenPeer = List.copyOf(listenPeer);
    listenClient = List.copyOf(listenClient);
    listenClientHttp = List.copyOf(listenClientHttp);
    listenMetrics = List.copyOf(listenMetrics);
    advertisePeer = List.copyOf(advertisePeer);
    advertiseClient = List.copyOf(advertiseClient);
  }
}
