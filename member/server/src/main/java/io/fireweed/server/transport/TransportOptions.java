package io.fireweed.server.transport;

import io.fireweed.format.peers.PeerUrl;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberId;
import io.fireweed.server.config.MemberConfig;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Who a member is to the others, and how long it waits for them.
///
/// @param member its id
/// @param cluster the id of its cluster
/// @param peerUrls where others reach it
/// @param version the release that it says to be
/// @param readTimeout for a single read; three heartbeats of a stream fit into it
/// @param writeTimeout for a single write
/// @param dialTimeout until a stream has been answered
/// @param maxMessageBytes of a message, and of all entries that come together
/// @param maxQueuedBytes of entries that wait for one member
public record TransportOptions(
    MemberId member,
    ClusterId cluster,
    List<String> peerUrls,
    EtcdVersion version,
    Duration readTimeout,
    Duration writeTimeout,
    Duration dialTimeout,
    int maxMessageBytes,
    long maxQueuedBytes) {
  private static final int MIN_MESSAGE_BYTES = 64 << 20;
  private static final long MAX_QUEUED_BYTES = 64L << 20;
  private static final long MIN_QUEUED_BYTES = 4L << 20;

  /// What a queue may take of the heap.
  private static final int HEAP_PARTS = 32;

  private static final Duration DIAL = Duration.ofSeconds(1);

  public TransportOptions {
    peerUrls = List.copyOf(peerUrls);
  }

  /// {@return what the settings of a member say}
  ///
  /// @param version the release that the member says to be
  public static TransportOptions of(
      MemberConfig config, MemberId member, ClusterId cluster, EtcdVersion version) {
    long requests = 2L * config.limits().maxRequestBytes() + MIN_MESSAGE_BYTES;
    long heapPart = Runtime.getRuntime().maxMemory() / HEAP_PARTS;
    return new TransportOptions(
        member,
        cluster,
        config.urls().advertisePeer().stream().map(PeerUrl::text).toList(),
        version,
        config.raft().readTimeout(),
        config.raft().writeTimeout(),
        DIAL.plus(config.raft().election()),
        (int) Math.min(requests, Integer.MAX_VALUE - 1024),
        Math.clamp(heapPart, MIN_QUEUED_BYTES, MAX_QUEUED_BYTES));
  }

  /// {@return the headers of every request to a raft path}
  Map<String, String> headers() {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("X-Server-From", member.toString());
    headers.put("X-Server-Version", version.toString());
    headers.put("X-Min-Cluster-Version", Gate.OLDEST.toString());
    headers.put("X-Etcd-Cluster-ID", cluster.toString());
    headers.put("X-PeerURLs", String.join(",", peerUrls));
    return headers;
  }
}
