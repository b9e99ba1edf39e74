package io.fireweed.agent.request;

import io.fireweed.agent.status.Coverage;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.Backup;
import io.fireweed.backup.check.continuity.HeadCheck;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.host.Progress;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/// The requests that a command can make to the agent on its machine, if an agent is running for
/// this cluster and repository.
public record AgentCalls(MachineBackup backup, String location) {
  /// Asks the agent to make a backup. If no agent does, this process makes the backup itself.
  ///
  /// @param notes receives notes for the user, such as what the backup is waiting for
  public BackupReport backUp(
      BackupJob.Scope scope, Progress progress, Consumer<String> notes, InstantSource clock)
      throws IOException {
    try (ObjectStore store = backup.open(location, notes)) {
      BackupJob job = backup.job(location, store, scope);
      Optional<Label> answer =
          mailbox(job.repository())
              .ask(
                  scope == BackupJob.Scope.WITH_BASE
                      ? Mailbox.Request.SAVE
                      : Mailbox.Request.BACKUP)
              .map(Answers::requireOwnRelease);
      Optional<BackupReport> report =
          answer.isPresent() ? Answers.report(answer.get()) : Optional.empty();
      if (report.isEmpty()) {
        return Backup.run(job, clock, progress);
      }
      if (Answers.hasOtherEndpoints(answer.orElseThrow(), job.cluster().client())) {
        requireSameCluster(job);
      }
      notes.accept("note: the agent of this machine has made this backup");
      return report.get();
    }
  }

  /// Checks that the agent has saved the cluster that the command meant. The agent uses its own
  /// endpoints, whichever endpoints the command was given.
  private static void requireSameCluster(BackupJob job) throws IOException {
    Optional<String> other = HeadCheck.findContradiction(job);
    if (other.isPresent()) {
      throw new RefusedException(
          Code.TWO_CLUSTERS,
          "this machine's agent saves another cluster as %s, so the cluster at %s was not saved: %s"
              .formatted(
                  job.cluster().name(),
                  ListText.of(job.cluster().client().endpoints()),
                  other.get()),
          "correct the endpoints, or give that cluster a name of its own");
    }
  }

  /// {@return the agent's status; nothing if no agent runs, or if it knows nothing yet} This takes
  /// the cluster's name instead of its settings, because an agent keeps serving a cluster whose
  /// file has become unusable.
  public static Optional<Coverage> findCoverage(
      Settings settings, String machine, String cluster, Repository repository) throws IOException {
    return new Mailbox(
            BackupJob.workspace(ThisMachine.workDir(settings), cluster, machine, repository))
        .ask(Mailbox.Request.STATUS)
        .map(Answers::requireOwnRelease)
        .filter(answer -> !Answers.isDeclined(answer))
        .map(Answers::coverage);
  }

  /// {@return whether an agent is known to run for a machine's cluster, with any repository}
  public static boolean isKnownToRun(Machine machine) {
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(machine.workDir())) {
      for (Path folder : folders) {
        if (BackupJob.isWorkspaceOf(folder, machine.cluster().name(), machine.id())
            && new Mailbox(folder).hasAgent()) {
          return true;
        }
      }
      return false;
    } catch (Fault | IOException | DirectoryIteratorException unreadable) {
      return false;
    }
  }

  /// Asks the agent, if one is running, to turn its ticks into a segment now.
  public void hurry(Repository repository) throws IOException {
    Optional<Label> _ = mailbox(repository).ask(Mailbox.Request.BACKUP);
  }

  private Mailbox mailbox(Repository repository) {
    return new Mailbox(
        BackupJob.workspace(
            ThisMachine.workDir(backup.settings()),
            backup.cluster().name(),
            backup.id(),
            repository));
  }
}
