package io.fireweed.recovery.node;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.recovery.plan.Plans;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/// `fireweed node stop` and `start`: the member and its clients, as a recovery would do it.
public record MemberSwitch(Machine machine, Patience patience) {
  private static final Disk DISK = new LocalDisk();

  public void stop() throws IOException {
    try (Closeable _ = new WorkFiles.OnDisk(DISK, machine).lock()) {
      Optional<Clients> clients = MachineClients.find(machine, DISK, patience);
      if (clients.isPresent()) {
        clients.get().stop();
      }
      process().stop();
    }
  }

  /// Starts the member, and its clients when it serves. The caller has asked the guard.
  ///
  /// @param plans nothing if the store is out of reach
  public Agreement start(Optional<Plans> plans, OtherRepository other, Optional<String> history)
      throws IOException {
    try (Closeable _ = new WorkFiles.OnDisk(DISK, machine).lock()) {
      process().start();
      boolean isRecovering = plans.flatMap(all -> all.findOpen(Instant.now())).isPresent();
      Agreement agreement =
          new MemberWait(
                  machine,
                  new MemberWait.Wish(
                      isRecovering ? MemberWait.Scope.ALL : MemberWait.Scope.THIS_MEMBER,
                      Orders.Kin.OF_THE_BACKUPS,
                      history),
                  patience)
              .await(plans, other, InstantSource.system());
      Optional<Clients> clients = MachineClients.find(machine, DISK, patience);
      if (clients.isPresent()) {
        clients.get().start();
      }
      Directories directories = new DiskDirectories(DISK, machine.place());
      if (directories
              .findNote()
              .filter(note -> !note.isOfStop() && note.unstarted().isEmpty())
              .isPresent()
          && !isRecovering
          && plans.isPresent()) {
        // The clients were all that its recovery had left to do.
        directories.finish();
      }
      return agreement;
    }
  }

  private MemberProcess process() {
    return MemberProcess.of(machine, DISK, new DiskDirectories(DISK, machine.place()), patience);
  }
}
