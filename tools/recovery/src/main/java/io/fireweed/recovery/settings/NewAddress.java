package io.fireweed.recovery.settings;

import io.fireweed.client.AdvertisedUrls;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.process.EtcdFlags;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.net.Inet6Address;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The peer URLs of a machine that has no data, and is to take a member's place at another address.
///
/// @param isCertain whether etcd's own flags name these URLs and the member. Otherwise this machine
///   merely lacks the member's address, as it also does if its configuration was copied by mistake.
public record NewAddress(List<String> peerUrls, boolean isCertain) {
  public NewAddress {
    peerUrls = peerUrls.stream().sorted().toList();
  }

  /// {@return the new address of this machine's member, unless the machine still has the old one}
  ///
  /// @param known the member with the peer URLs that the cluster, a plan or the backups know
  public static Optional<NewAddress> find(CommandContext context, Peer known) throws IOException {
    if (context.machine().isPod() || context.directories().findIdentity().isPresent()) {
      return Optional.empty();
    }
    return find(
        known,
        context.process().configuredFlags(),
        LastSeenMember.all(context.backups().catalog()).values(),
        context.network());
  }

  /// A member behind NAT never has its own address, so it is never taken for a member that has
  /// moved.
  public static Optional<NewAddress> find(
      Peer known, List<EtcdFlags> configured, Collection<LastSeenMember> seen, Network network) {
    Set<LastSeenMember.Reach> reaches =
        seen.stream()
            .filter(one -> one.isOf(known))
            .map(LastSeenMember::reach)
            .collect(Collectors.toSet());
    if (known.peerUrls().isEmpty() || reaches.contains(LastSeenMember.Reach.TRANSLATED)) {
      return Optional.empty();
    }
    boolean hasOldHost = network.isLocal(known);
    return configured.stream()
        .filter(flags -> flags.find("name").equals(Optional.of(known.name())))
        .filter(flags -> !hasOldHost || listensAtOtherPorts(flags, known))
        .map(flags ->
            new Peer(known.name(), 0, urls(flags, "initial-advertise-peer-urls"), List.of()))
        .filter(own -> network.isLocal(own) && (hasOldHost || !isOnLoopback(own)))
        .filter(own -> !own.peerUrls().equals(known.peerUrls()))
        .map(own -> new NewAddress(own.peerUrls(), true))
        .findFirst()
        .or(() -> hasOldHost || reaches.isEmpty() ? Optional.empty() : guess(known, network));
  }

  /// {@return a member's peer URL with the address from which this machine would reach that member}
  public static Optional<NewAddress> guess(Peer known, Network network) {
    String scheme =
        known.peerUrls().stream().anyMatch(url -> url.startsWith("https:")) ? "https" : "http";
    return Address.all(known.peerUrls()).stream()
        .findFirst()
        .flatMap(old ->
            network
                .findSourceFor(old)
                .map(own ->
                    own instanceof Inet6Address
                        ? "[" + own.getHostAddress() + "]"
                        : own.getHostAddress())
                .map(host -> scheme + "://" + new Address(host, old.port())))
        .map(url -> new NewAddress(List.of(url), false));
  }

  /// {@return the command that joins a running cluster at this address}
  public Advice join() {
    return Advice.toRun(
        "fireweed node join"
            + (isCertain ? "" : " --peer-urls " + ShellWord.of(String.join(",", peerUrls))));
  }

  /// etcd ignores `--initial-advertise-peer-urls` once it has data, so that flag may be out of
  /// date. The ports at which it listens cannot be.
  private static boolean listensAtOtherPorts(EtcdFlags flags, Peer known) {
    List<Integer> ports =
        Address.all(urls(flags, "listen-peer-urls")).stream().map(Address::port).toList();
    return !ports.isEmpty()
        && Address.all(known.peerUrls()).stream().noneMatch(old -> ports.contains(old.port()));
  }

  private static boolean isOnLoopback(Peer peer) {
    return peer.peerUrls().stream().allMatch(AdvertisedUrls::isLoopback);
  }

  private static List<String> urls(EtcdFlags flags, String name) {
    return flags.find(name).map(list -> List.of(list.split(","))).orElse(List.of());
  }
}
