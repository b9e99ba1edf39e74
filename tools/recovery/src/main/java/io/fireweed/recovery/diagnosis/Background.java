package io.fireweed.recovery.diagnosis;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.machine.DiskNote;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.MemberRound;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.settings.MissingMembers;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What the repositories and this machine know about a cluster. The methods use that knowledge to
/// interpret the answers of the members.
///
/// @param other the second repository; [OtherRepository#NONE] if it has not answered
record Background(
    Optional<SavedFacts> stored,
    Diagnosis.Saved saved,
    boolean isEncrypted,
    OtherRepository other,
    PlanFacts otherPlans,
    OwnDisk disk,
    Optional<KeptHead> kept) {
  /// How far the last backups of two machines that both still make them may lie apart.
  private static final Duration BACKUPS_APART = Duration.ofMinutes(5);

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

  /// {@return the heads, without those of clusters that a recovery has replaced}
  List<Head> heads() {
    return allHeads().stream().filter(head -> !isReplaced(head.clusterId())).toList();
  }

  List<Head> allHeads() {
    return Stream.concat(
            stored.stream().flatMap(all -> all.heads().stream()), kept.map(KeptHead::head).stream())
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

  /// {@return the open plan, unless the cluster that it is to replace still serves} Such a plan has
  /// not begun: it may have been written in advance, to go back in time.
  Optional<PlanFacts.Open> findPlanUnderWay(MemberRound round) {
    return plans()
        .open()
        .filter(plan ->
            round.answers().stream()
                .noneMatch(one ->
                    one.serves() && plan.oldClusters().contains(one.responder().clusterId())));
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
            .anyMatch(one ->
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

  /// {@return the names of the voters that the newest backup has recorded}
  ///
  /// @param hasOwnBackups whether the serving cluster has backups of its own beside those of an
  ///   earlier cluster. The voters of the earlier cluster are then returned.
  List<String> savedVoters(MemberRound.Answer serving, boolean hasOwnBackups) {
    return heads().stream()
        .filter(head -> !hasOwnBackups || head.clusterId() != serving.responder().clusterId())
        .filter(head -> !head.notes(Head.VOTER).isEmpty())
        .max(Comparator.comparing(Head::reached))
        .map(head -> head.notes(Head.VOTER).stream().sorted().toList())
        .orElse(List.of());
  }

  /// {@return the members that were making backups at the end, and are not among the voters} The
  /// backups of a removed member end earlier than those of the others.
  List<String> learners(List<Peer> voters) {
    Instant end =
        heads().stream().map(Head::reached).max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
    return heads().stream()
        .filter(head -> !voters.isEmpty() && head.reached().plus(BACKUPS_APART).isAfter(end))
        .flatMap(head -> head.notes(Head.MEMBER).stream())
        .filter(name -> !Peer.names(voters).contains(name))
        .distinct()
        .sorted()
        .toList();
  }

  /// {@return the state of a voter's disk, as the last backup run on its machine has recorded it}
  Facts.DiskState notedDisk(Peer voter, Instant now) {
    return heads().stream()
        .filter(head -> head.notes(Head.MEMBER).equals(List.of(voter.name())))
        .max(Comparator.comparing(Head::written))
        .flatMap(head -> DiskNote.find(head, now))
        .map(OwnDisk::stateOf)
        .orElse(Facts.DiskState.UNKNOWN);
  }

  List<Peer> expected(MemberRound.Answer serving) {
    return plans().expected().getOrDefault(serving.responder().clusterId(), List.of());
  }

  /// {@return the voters that a recovery has left out, and that are still expected}
  Optional<MissingMembers> findMissing(
      MemberRound.Answer serving, MemberRound round, Machine machine) {
    List<Peer> listed = serving.listed().stream().map(ClientProbe::peerOf).toList();
    List<Optional<String>> idle =
        configured(machine).stream()
            .filter(address -> !round.heard().contains(address))
            .filter(address -> listed.stream().noneMatch(member -> member.isAt(address)))
            .map(address ->
                plans().unjoined().stream()
                    .filter(member -> member.isAt(address))
                    .map(Peer::name)
                    .findFirst())
            .toList();
    return listed.isEmpty()
        ? Optional.empty()
        : MissingMembers.find(machine, Peer.names(expected(serving)), serving.voters(), idle);
  }

  /// {@return the names of the members that have missed a recovery}
  List<String> leftOut(
      MemberRound.Answer serving, Optional<MissingMembers> missing, Machine machine) {
    List<String> listed = serving.listed().stream().map(Member::getName).toList();
    Stream<String> unjoined =
        plans().unjoined().stream()
            .filter(peer ->
                peer.name().equals(machine.name())
                    || configured(machine).stream().anyMatch(peer::isAt))
            .map(Peer::name)
            .filter(name -> !listed.isEmpty() && !listed.contains(name));
    return Stream.of(
            unjoined,
            missing.stream().flatMap(voters -> voters.names().stream()),
            Stream.of(machine.name()).filter(_ -> isDiskOutdated()))
        .flatMap(names -> names)
        .distinct()
        .sorted()
        .toList();
  }

  private static List<Address> configured(Machine machine) {
    return machine.cluster().client().endpoints().stream()
        .flatMap(one -> Address.find(one).stream())
        .toList();
  }
}
