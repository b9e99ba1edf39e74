package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.BackupReads;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// `fireweed recover cancel --lost`: abandons the cluster that a plan has made, unless that cluster
/// is seen to run. Afterwards the guard lets the old members start again.
///
/// @param client empty without a configuration; an open port then cannot be traced to its cluster
public record AbandonCommand(Plan plan, Catalog catalog, Optional<ClientOptions> client) {
  /// @param lost must name every member that the plan has made
  public void carryOut(List<String> lost, Instant now) throws IOException {
    plan.requireAllNamed(lost);
    Optional<Long> cluster = plan.findClusterId();
    if (cluster.isPresent() && !plan.has(Step.ABANDONED, "")) {
      requireStopped(cluster.get(), now);
    }
    plan.abandon();
  }

  private void requireStopped(long cluster, Instant now) throws IOException {
    Network network = new SocketNetwork();
    List<Peer> members =
        plan.made().stream().flatMap(name -> plan.definition().findMember(name).stream()).toList();
    List<Head> heads =
        catalog.folders().stream()
            .flatMap(folder -> folder.head().stream())
            .filter(head -> head.clusterId() == cluster)
            .toList();
    List<String> urls =
        Stream.concat(
                members.stream().flatMap(member -> member.clientUrls().stream()),
                heads.stream()
                    .flatMap(head -> KnownEndpoint.all(head).stream())
                    .map(KnownEndpoint::url))
            .toList();
    List<String> taken = client.isPresent() ? requireNoAnswer(network, cluster, urls) : List.of();
    Map<Peer, Network.Port> ports = network.probePeers(members);
    for (Peer member : members) {
      if (ports.get(member) == Network.Port.OPEN
          && Collections.disjoint(member.peerUrls(), taken)) {
        throw refusal(
            member.name() + " takes connections at " + ListText.of(member.peerUrls()),
            ". If a member of another cluster has that address, run this command with a configuration whose cluster.endpoints list it");
      }
    }
    List<String> stopped =
        Peer.names(
            members.stream().filter(member -> ports.get(member) == Network.Port.CLOSED).toList());
    Optional<Duration> fresh =
        heads.stream()
            .filter(head ->
                stopped.size() < members.size() || !stopped.containsAll(head.notes(Head.VOTER)))
            .map(head -> BackupReads.timeLeft(head, now))
            .filter(Duration::isPositive)
            .max(Comparator.naturalOrder());
    if (fresh.isPresent()) {
      throw refusal(
          "a backup has just read from it",
          ". If they have stopped since, run the command again in "
              + (fresh.get().toSeconds() + 1)
              + " s");
    }
  }

  /// Refuses if a member of the plan's cluster answers.
  ///
  /// @return the peer URLs at which members of other clusters run
  private List<String> requireNoAnswer(Network network, long cluster, List<String> urls)
      throws IOException {
    List<String> taken = new ArrayList<>();
    try (ClientProbe probe =
        new ClientProbe(network, client.orElseThrow(), urls, ClientProbe.Wait.FOR_ALL)) {
      for (ClientProbe.Responder responder : probe.responders()) {
        if (responder.clusterId() == cluster) {
          throw refusal("a member answers at " + responder.endpoint(), "");
        }
        responder.members().stream()
            .filter(member -> member.getID() == responder.id())
            .forEach(member -> taken.addAll(member.getPeerURLsList()));
      }
    }
    return taken;
  }

  /// {@return the plan's members, and those that a backup has seen join later}
  private SortedSet<String> names() throws IOException {
    SortedSet<String> names = new TreeSet<>(plan.made());
    for (Folder folder : catalog.folders()) {
      if (folder.findClusterId().equals(plan.findClusterId())) {
        folder.head().ifPresent(head -> names.addAll(head.notes(Head.VOTER)));
      }
    }
    return names;
  }

  private RefusedException refusal(String found, String more) throws IOException {
    return new Finding(
            Code.MEMBER_STILL_RUNNING,
            "cannot abandon plan " + plan.id() + " while its cluster may be running: " + found,
            "first stop etcd on the machines of " + ListText.of(names()) + more)
        .refusal();
  }
}
