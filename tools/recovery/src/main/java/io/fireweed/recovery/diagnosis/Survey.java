package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.pin.Pin;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.Errand;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.MemberRound;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Looks at the members, the repository and this machine's disk, and makes a [Diagnosis].
///
/// Any of these may hang, so each is read on its own thread, in two rounds with a time limit each.
/// The first round finds out who the voters are. The second round probes the voters that have not
/// answered, and compares a serving cluster with its backups. Whatever does not answer in time
/// counts as unknown.
public final class Survey {
  /// How long a survey may take, and how thorough it is.
  public enum Depth {
    /// For a program that runs beside the member. This survey never reads the whole data directory.
    GLANCE(4500, 3000),
    /// For an operator who is waiting for the first line of output.
    QUICK(4500, 3000),
    /// For a second attempt, if the repository, the comparison or the disk was too slow for a quick
    /// survey.
    PATIENT(20_000, 40_000);

    private final long firstMillis;
    private final long secondMillis;

    Depth(long firstMillis, long secondMillis) {
      this.firstMillis = firstMillis;
      this.secondMillis = secondMillis;
    }

    Duration first() {
      return Duration.ofMillis(firstMillis);
    }

    Duration second() {
      return Duration.ofMillis(secondMillis);
    }
  }

  /// @param diagnosis nothing if the cluster is healthy, or if only the full checks can say what is
  ///   wrong
  /// @param isComplete whether the repository was read, the cluster compared with it, and the disk
  ///   examined within the time limit
  public record Result(Optional<Diagnosis> diagnosis, boolean isComplete) {}

  private final Network network = new SocketNetwork();
  private final Machine machine;
  private final Settings settings;
  private final Repository repository;
  private final Instant now;

  /// @param repository the first repository in the settings
  public Survey(Machine machine, Settings settings, Repository repository, Instant now) {
    this.machine = machine;
    this.settings = settings;
    this.repository = repository;
    this.now = now;
  }

  /// {@return whether the cluster serves, and each of its voters answers} This reads neither the
  /// repository nor the disk.
  public boolean doesEveryVoterAnswer() throws IOException {
    try (MemberRound round = new MemberRound(network, machine.cluster().client())) {
      round.ask(machine.cluster().client().endpoints(), Depth.GLANCE.first());
      List<Peer> voters = KnownVoters.of(round.answers(), List.of(), List.of());
      round.askMissing(voters, Depth.GLANCE.second());
      return round.answers().stream().anyMatch(MemberRound.Answer::serves)
          && voters.stream().allMatch(voter -> hasAnswered(voter, round.answers()));
    }
  }

  /// {@return a line with the release of etcd for each endpoint that answers}
  public static List<String> versions(ClientOptions client) throws IOException {
    try (MemberRound round = new MemberRound(new SocketNetwork(), client)) {
      round.ask(client.endpoints(), Depth.QUICK.first());
      return round.answers().stream()
          .map(MemberRound.Answer::responder)
          .map(one -> one.endpoint() + ": etcd " + one.status().getVersion())
          .toList();
    }
  }

  /// @param history the value of `--history`
  public Result run(Depth depth, Optional<String> history) throws IOException {
    try (MemberRound round = new MemberRound(network, machine.cluster().client());
        OtherRepository other = openOther()) {
      Observation seen = observe(firstRound(round, other, depth), round, depth, history);
      return new Result(
          Triage.decide(seen.facts()).map(new Cures(machine, seen)::of), seen.isComplete());
    }
  }

  private OtherRepository openOther() {
    return settings
        .second()
        .map(location ->
            OtherRepository.at(
                location, settings, repository.keys(), machine.cluster().name(), "", _ -> {}))
        .orElse(OtherRepository.NONE);
  }

  private Background firstRound(MemberRound round, OtherRepository other, Depth depth)
      throws IOException {
    Duration limit = depth.first();
    Errand<SavedFacts> store =
        new Errand<>(
            "survey-store",
            limit,
            () -> SavedFacts.read(repository, machine.cluster().name(), now));
    Errand<PlanFacts> second =
        new Errand<>("survey-second", limit, () -> PlanFacts.of(other.plans(), now));
    Errand<OwnDisk> disk =
        new Errand<>("survey-disk", limit, () -> OwnDisk.glance(machine.place()));
    Errand<Optional<KeptHead>> kept =
        new Errand<>(
            "survey-work-dir",
            limit,
            () -> WorkFiles.OnDisk.forAnyUser(machine, _ -> {}).findLastHead());
    round.ask(machine.cluster().client().endpoints(), limit);
    Optional<SavedFacts> stored = Optional.empty();
    Diagnosis.Saved saved;
    try {
      stored = Optional.of(store.await());
      saved = stored.get().saved();
    } catch (Fault | IOException unread) {
      saved =
          new Diagnosis.Saved.Unknown("the repository cannot be read: " + FailureText.of(unread));
    }
    Optional<PlanFacts> otherPlans = findResult(second);
    return new Background(
        stored,
        saved,
        otherPlans.isPresent() ? other : OtherRepository.NONE,
        otherPlans.orElse(PlanFacts.NONE),
        findResult(disk).orElse(OwnDisk.UNKNOWN),
        findResult(kept).flatMap(found -> found));
  }

  private Observation observe(
      Background known, MemberRound round, Depth depth, Optional<String> history)
      throws IOException {
    Duration limit = depth.second();
    List<Peer> voters =
        KnownVoters.of(
            known.current(round),
            known.heads(),
            known.isDiskOutdated() ? List.of() : known.disk().voters());
    Optional<MemberRound.Answer> early = known.findServing(round);
    Errand<Optional<BackupComparison>> comparing =
        new Errand<>("survey-compare", limit, () -> known.compare(early, history));
    List<Peer> missing =
        voters.stream().filter(one -> !hasAnswered(one, known.current(round))).toList();
    Errand<Map<Address, Network.Port>> probing =
        new Errand<>(
            "survey-ports",
            limit,
            () ->
                network.probe(
                    missing.stream()
                        .flatMap(one -> Stream.of(one.peerUrls(), one.clientUrls()))
                        .flatMap(urls -> Address.all(urls).stream())
                        .toList()));
    Errand<Facts.DiskState> examining =
        new Errand<>("survey-examine", limit, () -> ownDiskState(known, missing, depth));
    if (round.findRefusal().isEmpty() || early.isPresent()) {
      round.askMissing(voters, limit);
    }

    Map<Address, Network.Port> ports = findResult(probing).orElse(Map.of());
    Optional<Facts.DiskState> ownDisk = findResult(examining);
    Optional<BackupComparison> comparison = findResult(comparing).flatMap(found -> found);
    Optional<MemberRound.Answer> serving = known.findServing(round);
    Optional<PlanFacts.Open> plan = known.findPlanUnderWay(round);
    Optional<Pin> massDeletion = known.stored().flatMap(SavedFacts::massDeletion);
    Optional<ClusterGeneration> earlier = comparison.flatMap(BackupComparison::earlier);
    Facts facts =
        new Facts(
            known.service(round, comparison),
            voters.stream()
                .map(voter ->
                    new Facts.Voter(
                        voter.name(),
                        hasAnswered(voter, known.current(round))
                            ? Facts.Reach.ANSWERS
                            : reach(voter, ports, round),
                        voter.name().equals(machine.name())
                            ? ownDisk.orElse(Facts.DiskState.UNKNOWN)
                            : voter.isUnnamed()
                                ? Facts.DiskState.NEW
                                : known.notedDisk(voter, now)))
                .toList(),
            plan.map(PlanFacts.Open::awaited).orElse(List.of()),
            serving.map(answer -> known.leftOut(answer, machine)).orElse(List.of()),
            massDeletion.isPresent());
    return new Observation(
        facts,
        voters,
        known.learners(voters),
        earlier
            .<Diagnosis.Saved>map(
                one -> new Diagnosis.Saved.UpTo(one.lastRevision(), one.reached()))
            .orElse(known.saved()),
        known.stored().map(SavedFacts::isEncrypted).orElse(repository.keys().hasRecipient()),
        plan,
        known.otherPlans().isNewerThan(known.ownPlans()),
        serving.isPresent() ? comparison.flatMap(BackupComparison::cause) : round.findRefusal(),
        earlier.map(ClusterGeneration::id),
        serving.map(answer -> known.savedVoters(answer, earlier.isPresent())).orElse(List.of()),
        massDeletion,
        known.stored().isPresent()
            && ownDisk.isPresent()
            && (serving.isEmpty() || comparison.isPresent()));
  }

  private static boolean hasAnswered(Peer voter, List<MemberRound.Answer> answers) {
    return answers.stream().anyMatch(answer -> answer.isFrom(voter));
  }

  private static Facts.Reach reach(
      Peer voter, Map<Address, Network.Port> ports, MemberRound round) {
    return switch (KnownVoters.addresses(voter).stream()
        .map(address -> ports.getOrDefault(address, Network.Port.SILENT))
        .min(Comparator.naturalOrder())
        .orElse(Network.Port.SILENT)) {
      case OPEN -> ignoresClients(voter, ports, round) ? Facts.Reach.LISTENS : Facts.Reach.ANSWERS;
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

  private Facts.DiskState ownDiskState(Background known, List<Peer> missing, Depth depth)
      throws IOException {
    if (known.isDiskOutdated()) {
      return Facts.DiskState.OUTDATED;
    }
    boolean isWorthExamining =
        depth != Depth.GLANCE
            && known.disk().state() == Facts.DiskState.UNKNOWN
            && known.disk().cluster().isPresent()
            && Peer.names(missing).contains(machine.name());
    return isWorthExamining ? OwnDisk.examine(machine.place()) : known.disk().state();
  }

  /// {@return the result of an errand; nothing if it has failed or has not ended in time}
  static <T> Optional<T> findResult(Errand<T> errand) throws InterruptedIOException {
    try {
      return Optional.of(errand.await());
    } catch (Fault | IOException | UncheckedIOException | InternalError unknown) {
      // A bad sector in a mapped db arrives as an InternalError.
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted while looking at the cluster");
      }
      return Optional.empty();
    }
  }
}
