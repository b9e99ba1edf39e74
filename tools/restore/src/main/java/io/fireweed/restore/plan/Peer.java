package io.fireweed.restore.plan;

import io.fireweed.client.AdvertisedUrls;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wire.Bytes;
import java.util.Comparator;
import java.util.List;

/// A member, as a plan names it.
///
/// @param id 0 for one that is still to be made
/// @param clientUrls with its own hosts where it advertises `0.0.0.0`
public record Peer(String name, long id, List<String> peerUrls, List<String> clientUrls) {
  public Peer {
    peerUrls = peerUrls.stream().sorted().toList();
    clientUrls = AdvertisedUrls.of(clientUrls, peerUrls);
  }

  /// One that never started goes by its id.
  public static Peer of(MemberRow row) {
    return new Peer(
        row.name().isEmpty() ? row.id().toString() : row.name(),
        row.id().value(),
        row.peerUrls(),
        row.clientUrls());
  }

  /// {@return whether it was added and has never started, so that it goes by its id}
  public boolean isUnnamed() {
    return name.equals(Long.toHexString(id));
  }

  /// {@return whether clients or peers reach it there}
  public boolean isAt(Address address) {
    return Address.all(clientUrls).contains(address) || Address.all(peerUrls).contains(address);
  }

  /// {@return the members of a cluster that is to be made of these}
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
