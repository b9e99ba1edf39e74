package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.pin.Pin;
import io.fireweed.host.Errand;
import io.fireweed.host.Reminder;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.MemberRound;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.settings.MissingMembers;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Makes an [Observation] of one round of answers. It probes the voters that have not answered,
/// compares a serving cluster with its backups, and examines this machine's member if that is down.
final class Observer {
  /// A comparison with the backups may fail for a lasting reason, so it is not tried more often.
  private static final int MOST_COMPARISONS = 3;

  private final Machine machine;
  private final Network network;
  private final Background known;
  private final Patience patience;
  private final Optional<String> history;
  private final Optional<MemberProcess> process;
  private final Instant now;

  /// The examination may read a large db, so later rounds use the same one.
  private Optional<Errand<OwnMember>> examining = Optional.empty();

  private boolean lacksComparison;

  /// @param process empty if this machine's member is not to be examined
  Observer(
      Machine machine,
      Network network,
      Background known,
      Patience patience,
      Optional<String> history,
      Optional<MemberProcess> process,
      Instant now) {
    this.machine = machine;
    this.network = network;
    this.known = known;
    this.patience = patience;
    this.history = history;
    this.process = process;
    this.now = now;
  }

  /// {@return whether the last observation would hold if the members had more time}
  boolean isSure(Observation last, int lookCount) {
    return Triage.isSure(last.facts()) && (!lacksComparison || lookCount >= MOST_COMPARISONS);
  }

  /// @param round the answers at the configured endpoints
  /// @param asked the voters that the round has asked at their own addresses too
  Observation observe(MemberRound round, List<Peer> asked) throws IOException {
    Map<Address, Network.Port> ports = askTheOthers(round, asked);
    List<Peer> voters = voters(round);
    Optional<MemberRound.Answer> serving = known.findServing(round);
    Errand<Optional<BackupComparison>> comparing =
        new Errand<>("survey-compare", patience.forWork(), () -> known.compare(serving, history));
    List<Peer> unheard = KnownVoters.unheard(voters, known.current(round));
    Optional<PlanFacts.Open> plan = known.findPlanUnderWay(round);
    OwnMember own = during(plan, examineOwnMember(voters, unheard, serving));
    Optional<BackupComparison> comparison;
    try (Reminder _ = patience.waiting("for the comparison of the cluster with its backups")) {
      comparison = Survey.findResult(comparing).flatMap(found -> found);
    }
    lacksComparison = serving.isPresent() && known.stored().isPresent() && comparison.isEmpty();
    Optional<Pin> massDeletion = known.stored().flatMap(SavedFacts::massDeletion);
    Optional<ClusterGeneration> earlier = comparison.flatMap(BackupComparison::earlier);
    Optional<MissingMembers> missing =
        serving.flatMap(answer -> known.findMissing(answer, round, machine));
    Facts facts =
        new Facts(
            known.service(round, comparison),
            voters.stream()
                .map(voter ->
                    describe(
                        voter,
                        unheard.contains(voter) ? reach(voter, ports, round) : Facts.Reach.ANSWERS,
                        own))
                .toList(),
            plan.map(PlanFacts.Open::awaited).orElse(List.of()),
            serving.map(answer -> known.leftOut(answer, missing, machine)).orElse(List.of()),
            massDeletion.isPresent());
    return new Observation(
        facts,
        voters,
        known.learners(voters),
        earlier
            .<Diagnosis.Saved>map(
                one -> new Diagnosis.Saved.UpTo(one.lastRevision(), one.reached()))
            .orElse(known.saved()),
        known.isEncrypted(),
        plan,
        known.otherPlans().isNewerThan(known.ownPlans()),
        serving.isPresent() ? comparison.flatMap(BackupComparison::cause) : round.findRefusal(),
        earlier.map(ClusterGeneration::id),
        serving.map(answer -> known.savedVoters(answer, earlier.isPresent())).orElse(List.of()),
        massDeletion,
        own,
        missing,
        plan.isEmpty() && known.plans().open().isPresent());
  }

  /// etcd need not start on a directory that a recovery is about to replace, so that directory may
  /// be of any release.
  private OwnMember during(Optional<PlanFacts.Open> plan, OwnMember own) {
    boolean awaitsReplacement =
        plan.filter(open -> !open.newCluster().equals(known.disk().cluster())).isPresent();
    return awaitsReplacement && own.downgrade().isPresent()
        ? OwnMember.with(Facts.DiskState.SOUND)
        : own;
  }

  private List<Peer> voters(MemberRound round) {
    return KnownVoters.of(
        known.current(round),
        known.heads(),
        known.isDiskOutdated() ? List.of() : known.disk().voters(),
        known.plans().made());
  }

  /// Asks the voters that have not answered, and returns the state of their ports. Their answers
  /// may list further voters, which are then asked too.
  private Map<Address, Network.Port> askTheOthers(MemberRound round, List<Peer> asked)
      throws IOException {
    List<Peer> voters = voters(round);
    Map<Address, Network.Port> ports = new HashMap<>(ask(voters, asked, round));
    ports.putAll(
        ask(
            voters(round).stream().filter(voter -> !voters.contains(voter)).toList(),
            asked,
            round));
    return ports;
  }

  private Map<Address, Network.Port> ask(List<Peer> voters, List<Peer> asked, MemberRound round)
      throws IOException {
    List<Address> addresses =
        KnownVoters.unheard(voters, known.current(round)).stream()
            .flatMap(one -> Stream.of(one.peerUrls(), one.clientUrls()))
            .flatMap(urls -> Address.all(urls).stream())
            .toList();
    Errand<Map<Address, Network.Port>> probing =
        new Errand<>("survey-ports", patience.forWork(), () -> network.probe(addresses));
    if (round.findRefusal().isEmpty() || known.findServing(round).isPresent()) {
      round.askMissing(
          voters.stream().filter(voter -> !asked.contains(voter)).toList(),
          patience.forLaterCall());
    }
    return Survey.findResult(probing).orElse(Map.of());
  }

  private OwnMember examineOwnMember(
      List<Peer> voters, List<Peer> unheard, Optional<MemberRound.Answer> serving)
      throws IOException {
    if (known.isDiskOutdated()) {
      return OwnMember.with(Facts.DiskState.OUTDATED);
    }
    OwnMember atAGlance = OwnMember.with(known.disk().state());
    Optional<Peer> own =
        Stream.concat(
                voters.stream(), serving.stream().flatMap(one -> known.expected(one).stream()))
            .filter(member -> member.name().equals(machine.name()))
            .findFirst()
            .filter(member -> unheard.contains(member) || !voters.contains(member));
    if (own.isEmpty() || process.isEmpty()) {
      return atAGlance;
    }
    if (examining.isEmpty()) {
      examining =
          Optional.of(
              new Errand<>(
                  "survey-examine",
                  patience.forWork(),
                  () -> examine(own.get(), process.get()).orElse(atAGlance)));
    }
    try (Reminder _ = patience.waiting("for the examination of " + machine.place().dataDir())) {
      return Survey.findResult(examining.orElseThrow()).orElse(atAGlance);
    }
  }

  private Optional<OwnMember> examine(Peer own, MemberProcess member) throws IOException {
    if (known.disk().state() == Facts.DiskState.EMPTY && !machine.isPod()) {
      return Optional.of(OwnMember.onEmptyDisk(own, member, known.allHeads(), network));
    }
    return known.disk().state() == Facts.DiskState.UNKNOWN && known.disk().cluster().isPresent()
        ? Optional.of(OwnMember.examine(machine, member))
        : Optional.empty();
  }

  /// A new machine cannot tell whether the machine that it replaces is only stopped, so that member
  /// counts as silent.
  private Facts.Voter describe(Peer voter, Facts.Reach reach, OwnMember own) {
    if (voter.name().equals(machine.name())) {
      boolean isReplaced = own.newAddress().isPresent() && reach == Facts.Reach.STOPPED;
      return new Facts.Voter(voter.name(), isReplaced ? Facts.Reach.SILENT : reach, own.disk());
    }
    return new Facts.Voter(
        voter.name(), reach, voter.isUnnamed() ? Facts.DiskState.NEW : known.notedDisk(voter, now));
  }

  private static Facts.Reach reach(
      Peer voter, Map<Address, Network.Port> ports, MemberRound round) {
    return switch (KnownVoters.addresses(voter).stream()
        .map(address -> ports.getOrDefault(address, Network.Port.SILENT))
        .min(Comparator.naturalOrder())
        .orElse(Network.Port.SILENT)) {
      // An etcd that has founded a cluster of its own may hold the port of a member that was added.
      case OPEN ->
          voter.isUnnamed() || ignoresClients(voter, ports, round)
              ? Facts.Reach.LISTENS
              : Facts.Reach.ANSWERS;
      case CLOSED -> Facts.Reach.STOPPED;
      case SILENT -> Facts.Reach.SILENT;
    };
  }

  /// Returns whether a member seems to hang: one of its client ports is open, but no reply came
  /// from that address. So a member does not count as hanging if a firewall hides its client port,
  /// if its certificate is rejected, or if it advertises an address such as 127.0.0.1 at which this
  /// machine's own member answers.
  private static boolean ignoresClients(
      Peer voter, Map<Address, Network.Port> ports, MemberRound round) {
    List<Address> answered = round.heard();
    return Address.all(voter.clientUrls()).stream()
        .anyMatch(
            address -> ports.get(address) == Network.Port.OPEN && !answered.contains(address));
  }
}
