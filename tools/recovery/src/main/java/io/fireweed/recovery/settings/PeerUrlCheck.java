package io.fireweed.recovery.settings;

import io.fireweed.backup.connect.MemberListing;
import io.fireweed.backup.connect.PeerOnlyMember;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.MemberId;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.process.EtcdFlags;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds a running member that the cluster lists at a wrong peer URL, as after a mistyped `etcdctl
/// member update`. Such a member keeps working, because it connects to the others itself, and a
/// recovery would give the URL to the new member.
///
/// The only member of a cluster is not checked, because nobody uses its peer URL.
public record PeerUrlCheck(Network network, ClientOptions client, MemberListing seen) {
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "[::]");

  /// Compares this machine's member with its flags. Its peer URL is tried only if they do not
  /// explain it, because a machine behind NAT may be unable to reach its own address.
  Optional<Finding> findOfOwn(Peer own, EtcdFlags flags) throws IOException {
    List<String> listening = urls(flags, "listen-peer-urls");
    if (seen.members().size() == 1
        || listening.isEmpty()
        || own.peerUrls().stream().anyMatch(urls(flags, "initial-advertise-peer-urls")::contains)) {
      return Optional.empty();
    }
    List<String> possible = new ArrayList<>();
    for (String url : own.peerUrls()) {
      for (String listener : listening) {
        if (listener.startsWith("https:") == url.startsWith("https:")) {
          if (accepts(listener, url)) {
            return Optional.empty();
          }
          possible.add(url);
        }
      }
    }
    return mayLeadToMember(possible) ? Optional.empty() : Optional.of(flaw(own));
  }

  /// Tries the peer URLs of the members that answer clients. A firewall or a container may keep
  /// this machine from all peer ports, so it must reach that of another machine's member.
  ///
  /// @param own the name of this machine's member
  public List<Finding> findOfAll(String own) throws IOException {
    List<Finding> flaws = new ArrayList<>();
    boolean reachesOthers = false;
    for (Peer member : seen.members().stream().map(ClientProbe::peerOf).toList()) {
      boolean isOwn = member.name().equals(own);
      if (seen.answers().stream().noneMatch(answer -> answer.member() == member.id())
          || (isOwn && !network.isLocal(member))) {
        continue;
      }
      if (mayLeadToMember(member.peerUrls())) {
        reachesOthers |= !isOwn;
      } else {
        flaws.add(flaw(member));
      }
    }
    return reachesOthers ? flaws : List.of();
  }

  private boolean accepts(String listener, String url) {
    Optional<Address> bound = Address.find(listener);
    Optional<Address> listed = Address.find(url);
    return bound.isPresent()
        && listed.isPresent()
        && (isSame(bound.get(), listed.get())
            || (WILDCARDS.contains(bound.get().host())
                && bound.get().port() == listed.get().port()
                && network.isLocal(listed.get())));
  }

  /// A port that is open and does not answer may be right, because peers may need other
  /// certificates than clients. A Unix socket is not tried.
  private boolean mayLeadToMember(List<String> urls) throws IOException {
    if (Address.all(urls).size() < urls.size()) {
      return true;
    }
    List<String> unanswered = new ArrayList<>();
    List<PeerOnlyMember> found =
        network.askPeerPorts(
            urls.stream().filter(url -> !isForClients(url)).toList(), client, unanswered::add);
    return !unanswered.isEmpty()
        || found.stream().anyMatch(one -> one.cluster().id().value() == seen.clusterId());
  }

  private boolean isForClients(String url) {
    Address address = Address.find(url).orElseThrow();
    return seen.members().stream()
        .flatMap(member -> Address.all(member.getClientURLsList()).stream())
        .anyMatch(one -> isSame(one, address));
  }

  private boolean isSame(Address one, Address other) {
    return one.port() == other.port() && network.isSameHost(one.host(), other.host());
  }

  private static List<String> urls(EtcdFlags flags, String name) {
    return flags.find(name).map(list -> List.of(list.split("\\s*,\\s*"))).orElse(List.of());
  }

  private static Finding flaw(Peer member) {
    return new Finding(
        Code.WRONG_SETTING,
        "%s runs, but cannot be reached at its peer URL %s, which a recovery would copy"
            .formatted(member.name(), String.join(", ", member.peerUrls())),
        Advice.of(
                "if that URL is right, check the member's --listen-peer-urls and the firewall. If not: ")
            .run("etcdctl member update " + new MemberId(member.id()) + " --peer-urls URL")
            .and("; then: ")
            .run("fireweed backup -c FILE"));
  }
}
