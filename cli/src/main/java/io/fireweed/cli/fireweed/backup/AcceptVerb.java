package io.fireweed.cli.fireweed.backup;

import io.fireweed.agent.request.AgentCalls;
import io.fireweed.archive.catalog.Acceptance;
import io.fireweed.archive.catalog.Acceptances;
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
import io.fireweed.recovery.accept.AcceptSteps;
import io.fireweed.recovery.accept.Succession;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.util.ArrayList;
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
      List<AcceptSteps.Place> places = new ArrayList<>();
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
          places.add(new AcceptSteps.Place(repository, () -> backUp(location)));
        } catch (UnavailableException | NotFoundException | IOException away) {
          if (places.isEmpty()) {
            throw away;
          }
          note(
              "warning: the other repository is left out; run this command again when it is back: "
                  + Failures.message(away));
        }
      }
      AcceptSteps steps = new AcceptSteps(cluster, places, this::note, call.clock());
      ExitCode code = call.isOn(UNDO) ? undo(steps) : accept(steps);
      return places.size() < settings.repositories().size() ? ExitCode.UNAVAILABLE : code;
    } finally {
      for (OpenRepository one : opened) {
        one.close();
      }
    }
  }

  private ExitCode accept(AcceptSteps steps) throws IOException {
    List<Succession> successions = steps.preview(PointFlags.folders(call));
    if (!call.isOn(CONFIRM)) {
      printer.accepted(successions);
      return ExitCode.DONE;
    }
    steps.record(successions);
    printer.accepted(successions);
    List<Finding> problems = steps.backUpAgain();
    BackupVerb.tell(problems, call.terminal().err());
    return BackupVerb.exitCode(problems);
  }

  private BackupReport backUp(String location) throws IOException {
    MachineBackup backup =
        new MachineBackup(
            KubeadmSettings.requireManifest(settings),
            cluster,
            MachineFlag.id(call, settings),
            call.terminal().environment(),
            _ -> {});
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      return new AgentCalls(backup, location)
          .backUp(BackupJob.Scope.WHAT_IS_DUE, progress, _ -> {}, call.clock());
    }
  }

  private ExitCode undo(AcceptSteps steps) throws IOException {
    Map<Acceptances, Acceptance> last = steps.requireLast();
    if (call.isOn(CONFIRM)) {
      steps.takeBack(last);
    }
    printer.takenBack(last);
    return ExitCode.DONE;
  }

  private void note(String text) {
    call.terminal().err().println(Advice.of(text));
  }
}
