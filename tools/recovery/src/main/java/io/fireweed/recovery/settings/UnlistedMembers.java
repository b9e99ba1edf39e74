package io.fireweed.recovery.settings;

import io.fireweed.client.AdvertisedUrls;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.restore.plan.Peer;
import java.util.List;

/// Says what to do about members for which `cluster.endpoints` has no address.
final class UnlistedMembers {
  private UnlistedMembers() {}

  /// @param unlisted members that each have a client URL
  static Finding flaw(List<Peer> unlisted) {
    String message =
        "cluster.endpoints has no address for " + String.join(", ", Peer.names(unlisted));
    List<String> urls = unlisted.stream().map(UnlistedMembers::urlToAdd).toList();
    List<Peer> hidden = unlisted.stream().filter(UnlistedMembers::advertisesOnlyLoopback).toList();
    return hidden.isEmpty()
        ? new Finding(Code.WRONG_SETTING, message, "add " + urls)
        : new Finding(
            Code.WRONG_SETTING,
            "%s, and the client URLs of %s, such as %s, lead every caller to its own machine"
                .formatted(
                    message,
                    String.join(", ", Peer.names(hidden)),
                    hidden.getFirst().clientUrls().getFirst()),
            "put each machine's own address into etcd's --listen-client-urls and --advertise-client-urls. If etcd listens there already, add "
                + urls);
  }

  private static String urlToAdd(Peer member) {
    List<String> urls =
        advertisesOnlyLoopback(member)
            ? AdvertisedUrls.atPeerHosts(member.clientUrls().getFirst(), member.peerUrls())
            : member.clientUrls();
    return urls.stream()
        .filter(url -> !AdvertisedUrls.isLoopback(url))
        .findFirst()
        .orElse(member.clientUrls().getFirst());
  }

  /// A member whose peer URLs are on loopback too runs on this very machine.
  private static boolean advertisesOnlyLoopback(Peer member) {
    return member.clientUrls().stream().allMatch(AdvertisedUrls::isLoopback)
        && !member.peerUrls().stream().allMatch(AdvertisedUrls::isLoopback);
  }
}
