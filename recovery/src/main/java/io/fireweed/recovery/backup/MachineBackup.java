package io.fireweed.recovery.backup;

import io.fireweed.archive.capture.Backup;
import io.fireweed.archive.capture.BackupJob;
import io.fireweed.archive.capture.BackupReport;
import io.fireweed.archive.capture.Inspection;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.ObjectStore;
import io.fireweed.archive.store.Persistence;
import io.fireweed.archive.store.Stores;
import io.fireweed.host.Progress;
import io.fireweed.recovery.node.Checkup;
import io.fireweed.recovery.node.Machine;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.Consumer;

/// The backups that one machine takes of one cluster.
///
/// @param id see [ThisMachine#id]
/// @param environment that of the process, as the member's commands would get it
/// @param mistakes hears of each setting that a recovery would stumble over, from another thread;
///     the head has it too, as an alarm
public record MachineBackup(
    Settings settings,
    Settings.Cluster cluster,
    String id,
    Map<String, String> environment,
    Consumer<Alarm> mistakes) {
  public MachineBackup {
    environment = Map.copyOf(environment);
  }

  /// Saves once. Old backups expire only where `location` is the configured repository.
  ///
  /// @param waits hears when a base waits for the store
  public BackupReport run(
      String location, BackupJob.Scope scope, Progress progress, Consumer<String> waits)
      throws IOException {
    try (ObjectStore store =
        Stores.open(
            location,
            settings.environment(),
            new Persistence(Persistence.Scope.LARGE_OBJECTS, waits))) {
      Repository repository = new Repository(store, settings.keys());
      return Backup.run(
          new BackupJob(
              repository,
              cluster,
              id,
              ThisMachine.workDir(settings),
              settings.schedule(),
              settings.keep().filter(_ -> location.equals(settings.repository())),
              scope,
              inspection(repository)),
          InstantSource.system(),
          progress);
    }
  }

  private Inspection inspection(Repository repository) {
    Checkup checkup = new Checkup(cluster, settings.member().map(this::machine), repository);
    Inspection inspection = settings.clusters().size() > 1 ? checkup.amongSeveral() : checkup;
    return (before, seen) -> {
      Head head = inspection.inspect(before, seen);
      head.alarms().stream().filter(alarm -> alarm.kind() == Alarm.Kind.SETTING).forEach(mistakes);
      return head;
    };
  }

  private Machine machine(Settings.Member member) {
    return new Machine(id, cluster, member, ThisMachine.workDir(settings), environment);
  }
}
