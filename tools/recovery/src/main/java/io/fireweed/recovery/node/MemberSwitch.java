package io.fireweed.recovery.node;

import io.fireweed.archive.object.Keys;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.check.LocalMember;
import io.fireweed.recovery.check.WaitGoal;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.control.Clients;
import io.fireweed.recovery.control.MachineClients;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.PodNote;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.safety.StartingChecks;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Plans;
import java.io.Closeable;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;

/// `fireweed node stop` and `start`: stops or starts the member and its clients.
public record MemberSwitch(Machine machine, Waiter waiter) {
  private static final Disk DISK = new LocalDisk();

  public void stop() throws IOException {
    try (Closeable _ = new WorkFiles.OnDisk(DISK, machine).lock()) {
      Optional<Clients> clients = MachineClients.find(machine, DISK, waiter);
      if (clients.isPresent()) {
        clients.get().stop();
      }
      if (machine.isPod()) {
        PodNote.HOLD.write(
            new WorkFiles.OnDisk(DISK, machine),
            new Finding(
                Code.MEMBER_STOPPED,
                machine.name() + " was stopped by an operator",
                Advice.of("to go on as before: ").run("fireweed node start")));
      }
      new LocalMember(machine, waiter).process().stop();
    }
  }

  /// Starts the member, and then its clients once the member serves. The caller must have asked the
  /// guard, and run the [StartPreflight].
  ///
  /// @param plans empty if the storage does not answer
  public HashAgreement start(
      Optional<Plans> plans,
      Keys keys,
      OtherRepository other,
      Optional<String> history,
      NodeOptions.ClusterChoice clusterChoice,
      InstantSource clock)
      throws IOException {
    try (Closeable _ = new WorkFiles.OnDisk(DISK, machine).lock()) {
      LocalMember member = new LocalMember(machine, waiter);
      Directories directories = new DiskDirectories(DISK, machine.place(), waiter::warnSkipped);
      Optional<WalMetadata> own = directories.findWholeIdentity();
      boolean wasDown = !directories.isInUse();
      boolean hadQuorum =
          wasDown && StartingChecks.beforeStartingTheMember(member, directories, clusterChoice);
      if (wasDown
          && (clusterChoice != NodeOptions.ClusterChoice.OF_THE_BACKUPS || history.isPresent())) {
        OldCopyGuard.accept(new WorkFiles.OnDisk(DISK, machine), clock.instant());
      }
      MemberProcess process = member.process();
      process.start();
      if (wasDown && !machine.isPod()) {
        waiter.watch(process::requireAlive);
      }
      boolean isRecovering = plans.flatMap(all -> all.findOpen(clock.instant())).isPresent();
      // In a pod, a learner always means that a join has not finished.
      WaitGoal.Scope alone =
          machine.isPod() ? WaitGoal.Scope.THIS_MEMBER : WaitGoal.Scope.THIS_VOTER_OR_LEARNER;
      MemberWait wait =
          new MemberWait(
              machine,
              keys,
              new WaitGoal(isRecovering ? WaitGoal.Scope.ALL : alone, clusterChoice, history),
              waiter);
      // If the others have a quorum, stopping this member again would not keep clients out.
      if (wasDown && own.isPresent() && !hadQuorum) {
        wait.onWrongCluster((cluster, flaw) -> {
          if (cluster == own.get().clusterId()) {
            throw member.stopAgain(own.get(), flaw);
          }
        });
      }
      HashAgreement agreement = wait.await(plans, other, clock);
      if (wasDown && own.isPresent()) {
        StartingChecks.afterStartingTheMember(
            member, directories, clusterChoice, own.get(), agreement);
      }
      if (hadQuorum) {
        StartingChecks.ifTheOthersHadAQuorum(member, agreement);
      }
      Optional<Clients> clients = MachineClients.find(machine, DISK, waiter);
      if (clients.isPresent()) {
        clients.get().start();
      }
      if (directories
              .findNote()
              .filter(note -> !note.isAboutStop() && note.unstarted().isEmpty())
              .isPresent()
          && !isRecovering
          && plans.isPresent()) {
        // An interrupted recovery had only the start of the clients left to do.
        directories.finish();
      }
      return agreement;
    }
  }
}
