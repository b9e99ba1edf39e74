package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import io.fireweed.recovery.plan.Roster;
import io.fireweed.recovery.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// On which machines a member of this machine's name has run, by the backups and the plans.
///
/// @param stays by their revisions, the earliest first. A bump keeps that order, whatever clocks do
record Custody(Node node, List<Stay> stays) {
  /// @param index of the raft log; 0 if it is not known
  record Stay(String machine, List<String> peerUrls, long cluster, long revision, long index) {
    boolean isAt(Peer member) {
      return peerUrls.equals(member.peerUrls());
    }
  }

  static Custody of(Node node) throws IOException {
    Set<Long> givenUp = Plans.abandoned(node.plans().all()).keySet();
    return new Custody(
        node,
        node
            .backups()
            .other()
            .listAfter(
                node.backups().catalog(),
                node.plans().all(),
                (listed, plans) -> stays(node, listed, plans))
            .stream()
            .filter(stay -> !givenUp.contains(stay.cluster()))
            .sorted(Comparator.comparingLong(Stay::revision).thenComparingLong(Stay::index))
            .toList());
  }

  private static List<Stay> stays(Node node, Catalog catalog, List<Plan> plans) throws IOException {
    String name = node.machine().name();
    List<Stay> stays = new ArrayList<>();
    for (Folder folder : catalog.folders()) {
      Optional<Whereabouts> seen =
          folder.head().flatMap(Whereabouts::find).filter(one -> one.name().equals(name));
      if (seen.isPresent()) {
        Head head = folder.head().orElseThrow();
        stays.add(
            new Stay(
                folder.machine(),
                seen.get().peerUrls(),
                head.clusterId(),
                head.revision(),
                head.appliedIndex()));
      }
    }
    for (Plan plan : plans) {
      try {
        findPlanned(name, plan).ifPresent(stays::add);
      } catch (CorruptException damaged) {
        node.patience()
            .warn(
                "plan %s does not tell on which machine it has put %s: %s"
                    .formatted(plan.id(), name, damaged.getMessage()));
      }
    }
    return stays;
  }

  private static Optional<Stay> findPlanned(String name, Plan plan) throws IOException {
    boolean isBuilt = plan.has(Step.BUILT, name);
    if (!plan.hasReplaced() || !(isBuilt || plan.has(Step.IN, name))) {
      return Optional.empty();
    }
    Optional<String> machine =
        plan.find(isBuilt ? Step.BUILT : Step.REPORT, name).flatMap(step -> step.find("machine"));
    Optional<Peer> member = plan.opening().findMember(name);
    Optional<Long> cluster = plan.findClusterId();
    return plan.findVerdict()
        .filter(_ -> machine.isPresent() && member.isPresent() && cluster.isPresent())
        .map(
            point ->
                new Stay(
                    machine.orElseThrow(),
                    member.orElseThrow().peerUrls(),
                    cluster.orElseThrow(),
                    point.startRevision(),
                    0));
  }

  /// {@return whether a voter has run on this machine, at the address that it has now}
  boolean wasHere(Peer voter) {
    return stays.stream().anyMatch(stay -> isHere(stay) && stay.isAt(voter));
  }

  /// {@return the same for another machine}
  boolean wasElsewhere(Peer voter) {
    return stays.stream().anyMatch(stay -> !isHere(stay) && stay.isAt(voter));
  }

  /// {@return the machine that has taken a voter's name over from this one}
  ///
  /// A machine that has never had the name may be that other one, installed anew.
  Optional<String> findHeir(Peer voter, Collection<Long> oldClusters) throws IOException {
    if (stays.isEmpty() || !stays.getLast().isAt(voter)) {
      return Optional.empty();
    }
    Stay last = stays.getLast();
    if (stays.stream()
        .anyMatch(
            stay ->
                isHere(stay)
                    && stay.revision() == last.revision()
                    && stay.index() == last.index())) {
      return Optional.empty();
    }
    Optional<WalMetadata> disk = node.directories().findIdentity();
    long revision = node.directories().findRoster().map(Roster::revision).orElse(1L);
    boolean hadName =
        stays.stream().anyMatch(this::isHere)
            || (revision > 1
                && disk.filter(own -> oldClusters.contains(own.clusterId())).isPresent());
    boolean hasMember =
        disk.isPresent()
            && (disk.get().nodeId() == voter.id()
                || revision > last.revision()
                || (disk.get().clusterId() == last.cluster()
                    && node.directories().logEnd() >= last.index()));
    return Optional.of(last.machine()).filter(_ -> hadName && !hasMember);
  }

  private boolean isHere(Stay stay) {
    return stay.machine().equals(node.machine().id());
  }
}
