package io.fireweed.recovery.evidence;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.saved.SavedPlans;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Finds clusters that a recovery plan or `fireweed restore` has created, and that have no backups
/// yet. Such clusters may appear in no status file or configuration, so their peer URLs are probed.
public record UnsavedClusters(Network network, BackupLineage lineage) {
  /// A cluster that a recovery plan or a restore has created.
  ///
  /// @param maker the plan or restore, as a message names it
  /// @param peerUrls one peer URL for each member
  private record Made(long cluster, String maker, Instant time, List<String> peerUrls) {
    static Made of(RestoreRecord restore) {
      return new Made(
          restore.clusterId(),
          "the restore of " + restore.time().truncatedTo(ChronoUnit.SECONDS),
          restore.time(),
          restore.peerUrls());
    }
  }

  /// A restored cluster that has no backups and may be running.
  ///
  /// @param told the description of the cluster for a message
  /// @param made when the cluster was created, by the clock of the machine that created it
  public record Found(String told, Instant made) {}

  /// Finds a restored cluster without backups that may have a quorum at other addresses than those
  /// of the given voters.
  ///
  /// @param alive the states of a port that count as a running member
  public Optional<Found> findBeside(long cluster, List<Peer> voters, Set<Network.Port> alive)
      throws IOException {
    Optional<Found> found = findAmong(recentlyCreated(), cluster, voters, alive);
    return found.isPresent() ? found : findLate(cluster, voters);
  }

  /// Finds a restored cluster that is running, although the cluster from which it was restored has
  /// backed up writes after the restore.
  Optional<Found> findLate(long cluster, List<Peer> voters) throws IOException {
    List<RestoreRecord> late =
        lineage.fromBoth((listed, plans) -> RestoreGraph.of(listed).shortlyBeforeLastWrite(plans));
    return findAmong(
        late.stream().map(Made::of).toList(), cluster, voters, Set.of(Network.Port.OPEN));
  }

  private Optional<Found> findAmong(
      List<Made> all, long cluster, List<Peer> voters, Set<Network.Port> alive) throws IOException {
    Map<List<Address>, Collection<Network.Port>> probed = new HashMap<>();
    List<Address> own = Address.all(Peer.peerUrls(voters));
    if (own.isEmpty()) {
      return Optional.empty();
    }
    for (Made made : all) {
      if (made.cluster() == cluster || lineage.catalog().hasBackupsOf(made.cluster())) {
        continue;
      }
      List<Address> apart =
          Address.all(made.peerUrls()).stream()
              .filter(address -> own.stream().noneMatch(one -> isSame(one, address)))
              .toList();
      int quorum = made.peerUrls().size() / 2 + 1;
      if (apart.size() >= quorum && !probed.containsKey(apart)) {
        probed.put(apart, network.probe(apart).values());
      }
      Collection<Network.Port> ports = probed.getOrDefault(apart, List.of());
      if (ports.stream().filter(alive::contains).count() >= quorum) {
        return Optional.of(
            new Found(
                "cluster %s, which %s has made at %s; it has no backups, and %s"
                    .formatted(
                        new ClusterId(made.cluster()),
                        made.maker(),
                        String.join(", ", made.peerUrls()),
                        ports.contains(Network.Port.OPEN)
                            ? "takes connections"
                            : "may run out of reach"),
                made.time()));
      }
    }
    return Optional.empty();
  }

  /// Two addresses of this machine with the same port count as one address, because a member may
  /// listen on all addresses of its machine.
  private boolean isSame(Address one, Address another) {
    if (one.port() != another.port()) {
      return false;
    }
    if (network.isSameHost(one.host(), another.host())) {
      return true;
    }
    return network.isLocal(one) && network.isLocal(another);
  }

  private List<Made> recentlyCreated() throws IOException {
    List<RestoreRecord> restores =
        lineage.fromBoth((listed, _) -> RestoreGraph.of(listed).afterLastWrite());
    return Stream.concat(findOfLastPlan().stream(), restores.stream().map(Made::of)).toList();
  }

  /// Finds the cluster of the last recovery plan that created one. Earlier plans do not matter,
  /// because each plan has checked that their clusters are down.
  private Optional<Made> findOfLastPlan() throws IOException {
    for (Plan plan :
        SavedPlans.inOrder(List.of(lineage.plans(), lineage.other().plans())).reversed()) {
      if (plan.hasReplaced()) {
        List<String> urls =
            plan.definition().members().stream()
                .filter(one -> plan.has(Step.BUILT, one.name()) || plan.has(Step.IN, one.name()))
                .flatMap(one -> one.peerUrls().stream().limit(1))
                .toList();
        return plan.findClusterId()
            .map(id -> new Made(id, "plan " + plan.id(), plan.definition().time(), urls));
      }
    }
    return Optional.empty();
  }
}
