package io.fireweed.recovery.fence;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.evidence.FirstFinding;
import io.fireweed.recovery.evidence.UnsavedClusters;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.PeerProbe;
import io.fireweed.recovery.probe.PeerProbe.MemberRevision;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.BackupReads;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Looks for clusters that run beside a given cluster, outside a recovery plan. `fireweed restore`
/// writes no plan, so nothing has stopped the old members. [Rivals] judges the members that answer.
///
/// @param unchecked gets a warning for each member that runs, but cannot be asked
public record OtherClusters(
    Network network,
    ClientOptions client,
    BackupLineage lineage,
    Instant now,
    Consumer<String> unchecked) {
  private static final Set<Network.Port> OPEN = Set.of(Network.Port.OPEN);

  /// {@return the alarm to raise in a restored cluster's backups, if an old cluster still runs}
  public static Optional<String> findAlarm(
      Settings.Cluster cluster,
      Catalog catalog,
      RestoreRecord restore,
      List<Member> members,
      Instant now)
      throws IOException {
    Plans plans = new Plans(catalog.repository(), cluster.name());
    if (plans.findMaker(restore.clusterId()).isPresent()) {
      return Optional.empty();
    }
    BackupLineage lineage = BackupLineage.ofOneRepository(catalog, plans.all());
    try {
      return new OtherClusters(new SocketNetwork(), cluster.client(), lineage, now, _ -> {})
          .findBeside(restore, members.stream().map(ClientProbe::peerOf).toList(), OPEN)
          .map(found -> "the restored cluster is not the only one: " + found.message());
    } catch (RefusedException login) {
      return Optional.of(FailureText.of(login));
    }
  }

  /// Finds a cluster that may be running in the place of a stopped cluster.
  ///
  /// An address that does not respond counts as a running member only if `fireweed restore` made
  /// the stopped cluster, and no backup has ruled out a second cluster yet.
  public Optional<Finding> findBeforeStart(long cluster, List<Peer> voters) throws IOException {
    Optional<RestoreRecord> restore = findNewRestore(cluster);
    return restore.isPresent()
        ? findBeside(restore.get(), voters, Set.of(Network.Port.OPEN, Network.Port.SILENT))
        : findUnsaved(cluster, voters, OPEN);
  }

  /// Finds an older cluster beside a serving cluster that `fireweed restore` has made.
  public Optional<Finding> findBesideRestore(ClientProbe probe, ClientProbe.Responder serving)
      throws IOException {
    for (RestoreRecord any : lineage.restoresByHand(serving.clusterId())) {
      Optional<Finding> ahead = findAhead(probe.peers(unchecked), any);
      if (ahead.isPresent()) {
        return ahead;
      }
    }
    Optional<RestoreRecord> restore = findNewRestore(serving.clusterId());
    return restore.isEmpty() ? Optional.empty() : findBeside(restore.get(), serving.voters(), OPEN);
  }

  /// Finds a member of a newer cluster, which has no backups and no quorum.
  public Optional<Finding> findLater(ClientProbe probe, long cluster, long revision)
      throws IOException {
    List<MemberRevision> ahead = probe.peers(unchecked).beyond(revision, id -> id != cluster);
    if (ahead.isEmpty()) {
      return Optional.empty();
    }
    List<Long> known =
        lineage.fromBoth((listed, plans) -> List.copyOf(BackupLineage.clustersOf(listed, plans)));
    return Rivals.findLater(
        ahead,
        id -> known.contains(id) || probe.findServing(id).isPresent(),
        lineage.fromBoth((listed, _) -> RestoreGraph.of(listed).all()));
  }

  public FormerAddresses former() throws IOException {
    return new FormerAddresses(
        network,
        client,
        Stream.concat(
                lineage.allHeads().stream(), lineage.remembered().map(KeptHead::head).stream())
            .toList());
  }

  /// Finds the `fireweed restore` that created a cluster, as long as the old cluster may still be
  /// running. The result is empty once the restored cluster has backups, and they report no second
  /// cluster.
  private Optional<RestoreRecord> findNewRestore(long cluster) throws IOException {
    boolean hasAlarm =
        lineage.allHeads().stream()
            .anyMatch(head -> head.clusterId() == cluster && head.has(Alarm.Kind.BESIDE));
    boolean hasBackups =
        lineage.catalog().hasBackupsOf(cluster) || lineage.other().hasBackupsOf(cluster);
    return hasBackups && !hasAlarm
        ? Optional.empty()
        : lineage.restoresByHand(cluster).reversed().stream().findFirst();
  }

  /// @param voters the voters of the restored cluster
  /// @param alive the states of a peer port in which a cluster without backups counts as running
  private Optional<Finding> findBeside(
      RestoreRecord restore, List<Peer> voters, Set<Network.Port> alive) throws IOException {
    FormerAddresses former = former();
    LongPredicate isOther = id -> id != restore.clusterId();
    List<Head> heads =
        former.seen().stream().filter(head -> isOther.test(head.clusterId())).toList();
    Optional<Finding> old =
        former.askAll(urls -> {
          try (ClientProbe probe = former.probe(urls)) {
            return FirstFinding.among(
                () -> Rivals.findServing(quorums(probe, isOther), restore),
                () -> findOutOfReach(probe, heads, restore),
                () -> findBehindTlsFailure(probe, heads, voters),
                () -> findAhead(probe.peers(unchecked).with(former.peerUrls(isOther)), restore));
          }
        });
    return old.isPresent() ? old : findUnsaved(restore.clusterId(), voters, alive);
  }

  private static List<MemberRevision> quorums(ClientProbe probe, LongPredicate clusters) {
    return probe.responders().stream()
        .filter(one -> clusters.test(one.clusterId()))
        .flatMap(one ->
            one
                .findRevision()
                .map(at -> new MemberRevision(one.clusterId(), one.endpoint(), at))
                .stream())
        .toList();
  }

  /// Finds a cluster that is still backed up, if a majority of its members may be running although
  /// they have not answered.
  private Optional<Finding> findOutOfReach(
      ClientProbe probe, List<Head> heads, RestoreRecord restore) throws IOException {
    for (Head head : heads) {
      if (head.reached().isAfter(restore.time()) && BackupReads.isFresh(head, now)) {
        List<Address> unheard = new ArrayList<>(Address.all(head.addresses().keySet()));
        probe.heard().forEach(unheard::remove);
        Collection<Network.Port> ports = network.probe(unheard).values();
        if (isMajority(ports.size() - Collections.frequency(ports, Network.Port.CLOSED), head)) {
          return Optional.of(
              Rivals.secondCluster(
                  "cluster %s is out of reach here, but may still be running: a backup read from its quorum after the restore, less than two runs ago"
                      .formatted(new ClusterId(head.clusterId()))));
        }
      }
    }
    return Optional.empty();
  }

  /// @param voters the voters of the restored cluster, which may have taken over the earlier
  ///   cluster's addresses
  private Optional<Finding> findBehindTlsFailure(
      ClientProbe probe, List<Head> heads, List<Peer> voters) {
    Predicate<Address> isTaken =
        at -> voters.stream().anyMatch(one -> network.isAddressOf(at, one));
    for (Head head : heads) {
      List<Address> listed = Address.all(head.listedAddresses());
      List<Endpoint> running =
          probe.tlsFailures().stream()
              .filter(one ->
                  Address.find(one).filter(listed::contains).filter(isTaken.negate()).isPresent())
              .toList();
      if (isMajority(running.size(), head)) {
        return Optional.of(
            Rivals.secondCluster(
                "the TLS handshake fails at %s, where the backups saw cluster %s; that cluster may still take writes"
                    .formatted(ListText.of(running), new ClusterId(head.clusterId()))));
      }
    }
    return Optional.empty();
  }

  private static boolean isMajority(int count, Head head) {
    return count > head.notes(Head.VOTER).size() / 2;
  }

  private Optional<Finding> findAhead(PeerProbe probe, RestoreRecord restore) throws IOException {
    List<MemberRevision> ahead = probe.beyond(restore.reached(), id -> id != restore.clusterId());
    if (ahead.isEmpty()) {
      return Optional.empty();
    }
    return Rivals.findAhead(
        ahead,
        restore,
        lineage.fromBoth((listed, _) ->
            listed.origins(restore).stream().flatMap(old -> old.findClusterId().stream()).toList()),
        lineage.fromBoth(OtherClusters::restoresThatMayRun));
  }

  private static List<RestoreRecord> restoresThatMayRun(Catalog listed, List<Plan> plans)
      throws IOException {
    RestoreGraph graph = RestoreGraph.of(listed);
    return Stream.concat(
            graph.afterLastWrite().stream(),
            graph.shortlyBeforeLastWrite(plans).stream()
                .filter(late -> !listed.hasBackupsOf(late.clusterId())))
        .toList();
  }

  private Optional<Finding> findUnsaved(long cluster, List<Peer> voters, Set<Network.Port> alive)
      throws IOException {
    return new UnsavedClusters(network, lineage)
        .findBeside(cluster, voters, alive)
        .map(found -> Rivals.secondCluster("there is also " + found.told()));
  }
}
