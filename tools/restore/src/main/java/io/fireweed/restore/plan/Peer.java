package io.fireweed.restore.plan;

import io.fireweed.client.AdvertisedUrls;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wire.Bytes;
import java.util.Comparator;
import java.util.List;

/// A member of the old or the new cluster, as a plan stores it.
///
/// @param id the member id; 0 for a member that has not been created yet
/// @param clientUrls where the member advertises `0.0.0.0`, the hosts of its peer URLs are put in
public record Peer(String name, long id, List<String> peerUrls, List<String> clientUrls) {
  public Peer {
    peerUrls = peerUrls.stream().sorted().toList();
    clientUrls = AdvertisedUrls.of(clientUrls, peerUrls);
  }

  /// A member that has never started has no name, so its id is used as its name.
  public static Peer of(MemberRow row) {
    return new Peer(
        row.name().isEmpty() ? row.id().toString() : row.name(),
        row.id().value(),
        row.peerUrls(),
        row.clientUrls());
  }

  /// {@return whether the member was added but has never started, so that its name is its id}
  public boolean isUnnamed() {
    return name.equals(Long.toHexString(id));
  }

  /// {@return whether one of the member's client or peer URLs has this address}
  public boolean isAt(Address address) {
    return Address.all(clientUrls).contains(address) || Address.all(peerUrls).contains(address);
  }

  /// {@return the peers as members of a new cluster: without ids, and sorted by name}
  public static List<Peer> toBeMade(List<Peer> peers) {
    return peers.stream()
        .map(peer -> new Peer(peer.name, 0, peer.peerUrls, peer.clientUrls))
        .sorted(Comparator.comparing(Peer::name))
        .toList();
  }

  /// {@return `id|peer URLs|client URLs|name`}
  String text() {
    return String.join(
        "|", Long.toHexString(id), String.join(",", peerUrls), String.join(",", clientUrls), name);
  }

  static Peer parse(String text) {
    String[] parts = text.split("\\|", 4);
    if (parts.length < 4 || !parts[0].matches("[0-9a-f]{1,16}")) {
      throw new CorruptException(
          "a recovery plan is damaged: cannot read the member " + Bytes.ofUtf8(text));
    }
    return new Peer(parts[3], Long.parseUnsignedLong(parts[0], 16), urls(parts[1]), urls(parts[2]));
  }

  private static List<String> urls(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(","));
  }

  public static List<String> peerUrls(List<Peer> peers) {
    return peers.stream().flatMap(peer -> peer.peerUrls().stream()).toList();
  }

  public static List<String> names(List<Peer> peers) {
    return peers.stream().map(Peer::name).toList();
  }
}
