package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.Errand;
import io.fireweed.host.Reminder;
import io.fireweed.host.Waiting;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.MemberRound;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Peer;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Looks at the members, the repository and this machine's disk, and makes a [Diagnosis].
///
/// Any of these may hang, so each is read on its own thread, within the limits of [Patience].
/// Whatever does not answer in time counts as unknown.
public final class Survey {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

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
      round.ask(machine.cluster().client().endpoints(), Patience.forGlance().forFirstCall());
      List<Peer> voters = KnownVoters.of(round.answers(), List.of(), List.of(), List.of());
      round.askMissing(voters, Patience.forGlance().forLaterCall());
      return round.answers().stream().anyMatch(MemberRound.Answer::serves)
          && KnownVoters.unheard(voters, round.answers()).isEmpty();
    }
  }

  /// {@return a line with the release of etcd for each endpoint that answers}
  public static List<String> versions(ClientOptions client) throws IOException {
    try (MemberRound round = new MemberRound(new SocketNetwork(), client)) {
      round.ask(client.endpoints(), Patience.forGlance().forFirstCall());
      return round.answers().stream()
          .map(MemberRound.Answer::responder)
          .map(one -> one.endpoint() + ": etcd " + one.status().getVersion())
          .toList();
    }
  }

  /// {@return the diagnosis after one short look, for a program that runs beside the member} It
  /// never reads the whole data directory.
  public Optional<Diagnosis> glance() throws IOException {
    return run(Patience.forGlance(), Optional.empty(), Optional.empty());
  }

  /// {@return the diagnosis as soon as it is sure, and within a minute} It is empty if the cluster
  /// is healthy, or if only the full checks can say what is wrong.
  ///
  /// @param history the value of `--history`
  /// @param say takes the lines that say what the survey waits for
  public Optional<Diagnosis> diagnose(
      Optional<String> history, Scratch scratch, Consumer<String> say) throws IOException {
    return run(
        Patience.forOperator(say),
        history,
        Optional.of(MemberProcess.toInspect(machine, scratch, Waiter.collecting(_ -> {}))));
  }

  private Optional<Diagnosis> run(
      Patience patience, Optional<String> history, Optional<MemberProcess> process)
      throws IOException {
    try (OtherRepository other = openOther()) {
      Observation seen;
      Observer observer;
      try (MemberRound round = new MemberRound(network, machine.cluster().client())) {
        observer =
            new Observer(
                machine,
                network,
                readBackground(round, other, patience),
                patience,
                history,
                process,
                now);
        seen = observer.observe(round, List.of());
      }
      for (int lookCount = 1;
          !observer.isSure(seen, lookCount) && patience.allowsAnotherLook(lookCount);
          lookCount++) {
        if (lookCount == 1) {
          patience.announceAnotherLook();
        }
        Waiting.pause(BETWEEN_LOOKS);
        try (MemberRound round = new MemberRound(network, machine.cluster().client())) {
          round.ask(endpointsWith(seen.voters()), patience.forAnotherLook(lookCount));
          seen = observer.observe(round, seen.voters());
        }
      }
      return Triage.decide(seen.facts()).map(new Cures(machine, seen)::of);
    }
  }

  private List<Endpoint> endpointsWith(List<Peer> voters) {
    return Stream.concat(
            machine.cluster().client().endpoints().stream(),
            ClientProbe.endpoints(voters.stream().flatMap(voter -> voter.clientUrls().stream())))
        .toList();
  }

  private OtherRepository openOther() {
    return settings
        .second()
        .map(location ->
            OtherRepository.at(
                location, settings, repository.keys(), machine.cluster().name(), "", _ -> {}))
        .orElse(OtherRepository.NONE);
  }

  /// Reads the repositories and this machine's files, and meanwhile asks the configured endpoints.
  private Background readBackground(MemberRound round, OtherRepository other, Patience patience)
      throws IOException {
    Duration limit = patience.forRepository();
    Errand<SavedFacts> store =
        new Errand<>("survey-store", limit, () -> SavedFacts.read(repository, machine, now));
    Errand<PlanFacts> second =
        new Errand<>("survey-second", limit, () -> PlanFacts.of(other.plans(), now));
    Errand<OwnDisk> disk =
        new Errand<>("survey-disk", limit, () -> OwnDisk.glance(machine.place()));
    Errand<Optional<KeptHead>> kept =
        new Errand<>(
            "survey-work-dir",
            limit,
            () -> WorkFiles.OnDisk.forAnyUser(machine, _ -> {}).findLastHead());
    round.ask(machine.cluster().client().endpoints(), patience.forFirstCall());
    Optional<SavedFacts> stored = Optional.empty();
    Diagnosis.Saved saved;
    try (Reminder _ = patience.waiting("for the repository")) {
      stored = Optional.of(store.await());
      saved = stored.get().saved();
    } catch (Fault | IOException unread) {
      saved = SavedFacts.unknown(store, unread);
    }
    Optional<PlanFacts> otherPlans;
    try (Reminder _ = patience.waiting("for the second repository")) {
      otherPlans = findResult(second);
    }
    try (Reminder _ = patience.waiting("for this machine's disks")) {
      return new Background(
          stored,
          saved,
          stored.map(SavedFacts::isEncrypted).orElse(repository.keys().hasRecipient()),
          otherPlans.isPresent() ? other : OtherRepository.NONE,
          otherPlans.orElse(PlanFacts.NONE),
          findResult(disk).orElse(OwnDisk.UNKNOWN),
          findResult(kept).flatMap(found -> found));
    }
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
