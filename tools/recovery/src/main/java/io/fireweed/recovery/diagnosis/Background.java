package io.fireweed.recovery.diagnosis;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.machine.DiskNote;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What the repositories and this machine say of a cluster, and what follows from that for the
/// answers of its members.
///
/// @param other the second repository, unless it has not answered
record Background(
    Optional<SavedFacts> stored,
    Diagnosis.Saved saved,
    OtherRepository other,
    PlanFacts otherPlans,
    OwnDisk disk,
    Optional<KeptHead> kept) {
  PlanFacts ownPlans() {
    return stored.map(SavedFacts::planFacts).orElse(PlanFacts.NONE);
  }

  PlanFacts plans() {
    return ownPlans().and(otherPlans);
  }

  boolean isReplaced(long cluster) {
    return plans().replaced().contains(cluster);
  }

  boolean isDiskOutdated() {
    return disk.cluster().filter(this::isReplaced).isPresent();
  }

  List<Head> heads() {
    return Stream.concat(
            stored.stream().flatMap(all -> all.heads().stream()), kept.map(KeptHead::head).stream())
        .filter(head -> !isReplaced(head.clusterId()))
        .toList();
  }

  List<MemberRound.Answer> current(MemberRound round) {
    return round.answers().stream()
        .filter(one -> !isReplaced(one.responder().clusterId()))
        .toList();
  }

  Optional<MemberRound.Answer> findServing(MemberRound round) {
    return current(round).stream().filter(MemberRound.Answer::serves).findFirst();
  }

  Optional<BackupComparison> compare(Optional<MemberRound.Answer> serving, Optional<String> history)
      throws IOException {
    if (stored.isEmpty() || serving.isEmpty()) {
      return Optional.empty();
    }
    SavedFacts all = stored.get();
    return BackupComparison.of(
        new BackupLineage(all.catalog(), all.plans(), history, kept(), other),
        all,
        serving.get().responder());
  }

  /// A plan beside the cluster that it is to replace has not begun, as before going back in time.
  Optional<PlanFacts.Open> findPlanUnderWay(MemberRound round) {
    return plans()
        .open()
        .filter(
            plan ->
                round.answers().stream()
                    .noneMatch(
                        one ->
                            one.serves()
                                && plan.oldClusters().contains(one.responder().clusterId())));
  }

  Facts.Service service(MemberRound round, Optional<BackupComparison> comparison) {
    List<MemberRound.Answer> serving =
        round.answers().stream().filter(MemberRound.Answer::serves).toList();
    if (serving.isEmpty()) {
      return round.findRefusal().isPresent()
          ? Facts.Service.REFUSES_ACCESS
          : Facts.Service.NO_QUORUM;
    }
    long cluster = serving.getFirst().responder().clusterId();
    Set<Peer> voters = Set.copyOf(serving.getFirst().voters());
    if (isReplaced(cluster)
        || serving.stream()
            .anyMatch(
                one ->
                    one.responder().clusterId() != cluster
                        || !voters.equals(Set.copyOf(one.voters())))) {
      return Facts.Service.DISPUTED;
    }
    Facts.Service compared = comparison.map(BackupComparison::service).orElse(Facts.Service.SERVES);
    if (compared != Facts.Service.SERVES) {
      return compared;
    }
    List<EtcdAlarm> alarms =
        EtcdAlarm.reportedIn(serving.stream().map(one -> one.responder().status()).toList());
    boolean isDiskForeign =
        !isDiskOutdated() && disk().cluster().filter(own -> own != cluster).isPresent();
    if (isDiskForeign
        || alarms.stream().anyMatch(alarm -> alarm.type() == EtcdAlarm.Type.CORRUPT)) {
      return Facts.Service.DISPUTED;
    }
    return alarms.isEmpty() ? Facts.Service.SERVES : Facts.Service.NO_SPACE;
  }

  /// {@return the voters by the newest backup}
  ///
  /// @param hasOwnBackups whether the cluster that serves has been backed up beside an earlier one,
  ///     which is then meant
  List<String> savedVoters(MemberRound.Answer serving, boolean hasOwnBackups) {
    return heads().stream()
        .filter(head -> !hasOwnBackups || head.clusterId() != serving.responder().clusterId())
        .filter(head -> !head.notes(Head.VOTER).isEmpty())
        .max(Comparator.comparing(Head::reached))
        .map(head -> head.notes(Head.VOTER).stream().sorted().toList())
        .orElse(List.of());
  }

  /// {@return what the backup runs on a voter's machine say of its disk}
  Facts.DiskState notedDisk(Peer voter, Instant now) {
    return heads().stream()
        .filter(head -> head.notes(Head.MEMBER).equals(List.of(voter.name())))
        .max(Comparator.comparing(Head::written))
        .flatMap(head -> DiskNote.find(head, now))
        .map(OwnDisk::stateOf)
        .orElse(Facts.DiskState.UNKNOWN);
  }

  /// {@return the machines that have missed a recovery} One that the operator has removed from
  /// `cluster.endpoints` is not expected back.
  List<String> leftOut(MemberRound.Answer serving, Machine machine) {
    List<String> listed = serving.listed().stream().map(Member::getName).toList();
    List<Address> configured =
        machine.cluster().client().endpoints().stream()
            .flatMap(one -> Address.find(one).stream())
            .toList();
    Stream<String> unjoined =
        plans().unjoined().stream()
            .filter(
                peer ->
                    peer.name().equals(machine.name()) || configured.stream().anyMatch(peer::isAt))
            .map(Peer::name)
            .filter(name -> !listed.isEmpty() && !listed.contains(name));
    return Stream.concat(unjoined, Stream.of(machine.name()).filter(_ -> isDiskOutdated()))
        .distinct()
        .sorted()
        .toList();
  }
}
