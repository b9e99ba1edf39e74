package io.fireweed.cli.fireweed.backup;

import io.fireweed.agent.request.AgentCalls;
import io.fireweed.archive.catalog.Acceptance;
import io.fireweed.archive.catalog.Acceptances;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.recovery.accept.Succession;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.recovery.fence.SoleCluster;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `fireweed accept -c FILE [--undo] [--confirm]`.
public record AcceptVerb(
    Invocation call, Settings settings, Settings.Cluster cluster, AcceptPrinter printer) {
  private static final String CONFIRM = "confirm";
  private static final String UNDO = "undo";
  private static final String DETAILS =
      """
      Use it when the running cluster contradicts its backups and you want to keep it: it was wiped,
      forced, or restored from an old snapshot. Run it on one machine that backs up. It saves the
      running cluster, and shows the writes that only the other histories have. It also ends the
      alarm about writes that the old cluster took after a restore or an extract.

      With --confirm it pins the end of those histories and gives them up, in both repositories.
      REPO@latest then means the running cluster, and the alarm ends on each machine with its next
      run. No backup is deleted, and the guard refuses what it refused before.

      --undo takes the last acceptance back, with its pins. It needs --confirm too.

      For an agent that watches snapshots, it accepts the cluster as the newest snapshot shows it.

      JSON, stable, one line for each repository: repository, cluster_id, history, changed, and
      either revision and given_up, or with --undo time and histories.

      Exit codes: 0 shown or done; 3 accepted, but a backup finds another problem; 4 a recovery plan
      is open or forbids this cluster, or another cluster answers or is backed up; 5 nothing to take
      back; 6 the cluster or a repository did not answer.
      """;

  /// One of the configured repositories.
  private record Place(String location, Repository repository) {}

  public static Command command() {
    return new Command(
        "accept",
        "[-c FILE] [--confirm]",
        "Accepts the running cluster in place of the backups that it contradicts",
        DETAILS,
        RepositoryFlags.flags(
            MachineFlag.flag(),
            Flag.onOff(UNDO, "take the last acceptance back"),
            Flag.onOff(CONFIRM, "record the choice, instead of only showing its effect")),
        new Command.Body.Leaf(ArgumentCount.exactly(0), AcceptVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    AcceptPrinter printer = new AcceptPrinter(call, WriteOut.of(call), call.isOn(CONFIRM));
    Settings settings = Configuration.read(call);
    List<Settings.Cluster> clusters = RepositoryFlags.clusters(call, settings);
    if (clusters.size() > 1) {
      throw new CommandFailure(
          ExitCode.USAGE, "the configuration has several clusters\nhint: name one with --cluster");
    }
    if (settings.agent().watch().isPresent()) {
      if (call.isOn(UNDO)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--undo requires a repository, but this configuration watches snapshots");
      }
      return new WatchAcceptance(call, settings, clusters.getFirst().name(), call.isOn(CONFIRM))
          .run();
    }
    return new AcceptVerb(call, settings, clusters.getFirst(), printer).inAllRepositories();
  }

  /// The other repository may be lost with its site, and must not keep this one in alarm.
  private ExitCode inAllRepositories() throws IOException {
    List<OpenRepository> opened = new ArrayList<>();
    try {
      List<Place> places = new ArrayList<>();
      for (String location : settings.repositories()) {
        try {
          opened.add(
              RepositoryFlags.open(
                  call, Optional.of(location), Optional.of(settings), Persistence.NONE));
          Repository repository = opened.getLast().repository();
          if (!repository.isInitialized()) {
            throw new NotFoundException(
                Code.BACKUPS_NOT_FOUND,
                "there is no repository at " + repository.store().location(),
                "mount its disk, or correct the configuration");
          }
          places.add(new Place(location, repository));
        } catch (UnavailableException | NotFoundException | IOException away) {
          if (places.isEmpty()) {
            throw away;
          }
          warn(
              "the other repository is left out; run this command again when it is back: "
                  + Failures.message(away));
        }
      }
      requireNoOpenPlan(places);
      ExitCode code = call.isOn(UNDO) ? undo(places) : accept(places);
      return places.size() < settings.repositories().size() ? ExitCode.UNAVAILABLE : code;
    } finally {
      for (OpenRepository one : opened) {
        one.close();
      }
    }
  }

  private void requireNoOpenPlan(List<Place> places) throws IOException {
    for (Place place : places) {
      Succession.requireNoOpenPlan(new Plans(place.repository(), cluster.name()), call.now());
    }
  }

  private ExitCode accept(List<Place> places) throws IOException {
    SoleCluster sole = new SoleCluster(cluster, call.terminal().err()::println, call.clock());
    for (Place place : places) {
      Catalog catalog = Catalog.read(place.repository(), cluster.name() + "/");
      long id = sole.requireOnlyQuorum(catalog);
      Succession.requireNotBanned(new Plans(place.repository(), cluster.name()), catalog, id);
    }
    List<Succession> successions = new ArrayList<>();
    for (Place place : places) {
      BackupReport saved = backUp(place);
      // Accepting ends the conflicts between histories. Other problems may be reported only once.
      saved.problems().stream()
          .filter(
              problem ->
                  problem.code() != Code.CLUSTER_CONTRADICTS_BACKUPS
                      && problem.code() != Code.SEVERAL_HISTORIES)
          .forEach(problem -> warn(problem.code().tag(problem.message())));
      successions.add(
          Succession.of(
              sole.awaitEndOfOthers(place.repository(), saved.history()),
              saved.history(),
              PointFlags.folders(call),
              this::warn,
              call.now()));
    }
    if (!call.isOn(CONFIRM)) {
      printer.accepted(successions);
      return ExitCode.DONE;
    }
    requireNoOpenPlan(places);
    Instant now = call.now();
    for (Succession succession : successions) {
      succession.record(now);
    }
    printer.accepted(successions);
    // The head in one repository repeats the alarm of the other, until that has had a run.
    if (places.size() > 1) {
      BackupReport _ = backUp(places.getLast());
    }
    List<Finding> problems = new ArrayList<>();
    for (Place place : places) {
      problems.addAll(backUp(place).problems());
    }
    BackupVerb.tell(problems.stream().distinct().toList(), call.terminal().err());
    return BackupVerb.exitCode(problems);
  }

  private BackupReport backUp(Place place) throws IOException {
    MachineBackup backup =
        new MachineBackup(
            KubeadmSettings.requireManifest(settings),
            cluster,
            MachineFlag.id(call, settings),
            call.terminal().environment(),
            _ -> {});
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      return new AgentCalls(backup, place.location())
          .backUp(BackupJob.Scope.WHAT_IS_DUE, progress, _ -> {}, call.clock());
    }
  }

  private ExitCode undo(List<Place> places) throws IOException {
    Map<Acceptances, Acceptance> last = new LinkedHashMap<>();
    for (Place place : places) {
      Acceptances stored = new Acceptances(place.repository(), cluster.name());
      stored.all().forEach(acceptance -> last.put(stored, acceptance));
    }
    Acceptance newest =
        last.values().stream()
            .max(Comparator.comparing(Acceptance::time))
            .orElseThrow(
                () ->
                    new NotFoundException(
                        "there is no acceptance to take back for " + cluster.name(),
                        Advice.of("see the histories with: ").run("fireweed points REPO")));
    // A repository that was away has accepted the same cluster at another time.
    last.values().removeIf(acceptance -> acceptance.clusterId() != newest.clusterId());
    if (call.isOn(CONFIRM)) {
      for (Map.Entry<Acceptances, Acceptance> one : last.entrySet()) {
        Succession.takeBack(one.getKey(), one.getValue());
      }
    }
    printer.takenBack(last);
    return ExitCode.DONE;
  }

  private void warn(String text) {
    call.terminal().err().println(Advice.of("warning: " + text));
  }
}
