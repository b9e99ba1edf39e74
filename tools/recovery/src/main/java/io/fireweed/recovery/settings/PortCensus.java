package io.fireweed.recovery.settings;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The members of a cluster as a blank machine can see them. It has no certificates to ask them
/// with, so it goes by the repository and by their peer ports.
///
/// @param members every member that the backups and plans know, at its latest address
/// @param voters the names of those that vote now
public record PortCensus(List<Peer> members, List<String> voters, Map<Peer, Network.Port> ports) {
  public PortCensus {
    members = List.copyOf(members);
    voters = List.copyOf(voters);
    ports = Map.copyOf(ports);
  }

  public static PortCensus take(Catalog catalog, Plans plans, Network network) throws IOException {
    Map<Long, Plan> replaced = plans.replaced();
    List<Head> oldestFirst =
        FormerAddresses.heads(catalog).sorted(Comparator.comparing(Head::reached)).toList();
    SortedMap<String, Peer> members = new TreeMap<>();
    List<String> voters = new ArrayList<>();
    oldestFirst.stream()
        .filter(head -> replaced.containsKey(head.clusterId()))
        .forEach(head -> add(head, members, voters));
    for (Plan plan : plans.all()) {
      if (plan.hasReplaced()) {
        plan.definition().members().forEach(member -> members.put(member.name(), member));
        voters.clear();
        voters.addAll(plan.made());
      }
    }
    oldestFirst.stream()
        .filter(head -> !replaced.containsKey(head.clusterId()))
        .forEach(head -> add(head, members, voters));
    return new PortCensus(
        List.copyOf(members.values()), voters, network.probePeers(members.values()));
  }

  private static void add(Head head, Map<String, Peer> members, List<String> voters) {
    LastSeenMember.find(head)
        .ifPresent(
            seen -> members.put(seen.name(), new Peer(seen.name(), 0, seen.peerUrls(), List.of())));
    if (!head.notes(Head.VOTER).isEmpty()) {
      voters.clear();
      voters.addAll(head.notes(Head.VOTER));
    }
  }

  /// {@return the names of the members whose peer ports are in that state}
  public List<String> names(Network.Port state) {
    return Peer.names(members.stream().filter(member -> ports.get(member) == state).toList());
  }

  /// {@return the voters whose machines answer, even if only by refusing the connection}
  public List<String> votersInReach() {
    return voters.stream()
        .filter(name ->
            names(Network.Port.OPEN).contains(name) || names(Network.Port.CLOSED).contains(name))
        .toList();
  }

  /// {@return whether most voters accept connections}
  public boolean mayHaveQuorum() {
    return names(Network.Port.OPEN).stream().filter(voters::contains).count() > voters.size() / 2;
  }

  /// {@return the member that kubeadm would name after this machine, unless it runs elsewhere}
  public Optional<Peer> findVacancy(String hostName) {
    return members.stream()
        .filter(member ->
            member.name().equalsIgnoreCase(hostName) && ports.get(member) != Network.Port.OPEN)
        .findFirst();
  }

  public static String hostName() throws IOException {
    return String.join("", Files.readAllLines(Path.of("/proc/sys/kernel/hostname"))).strip();
  }
}
