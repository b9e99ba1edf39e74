package io.fireweed.recovery.node;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Plans;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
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
      Directories directories = new DiskDirectories(DISK, machine.place());
      boolean hadQuorum = !directories.isInUse() && hasQuorum(directories);
      if (hadQuorum
          || (!directories.isInUse() && directories.findVoters(machine.place()).size() > 1)) {
        ForcedStart.requireNotSet(process());
      }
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
      if (hadQuorum) {
        try (RollCall call = rollCall()) {
          ForcedStart.requireNone(call, agreement);
        }
      }
      Optional<Clients> clients = MachineClients.find(machine, DISK, patience);
      if (clients.isPresent()) {
        clients.get().start();
      }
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

  /// {@return whether the cluster of the directory serves, and has other members}
  private boolean hasQuorum(Directories directories) throws IOException {
    Optional<WalMetadata> own = directories.findWholeIdentity();
    if (own.isEmpty()) {
      return false;
    }
    try (RollCall call = rollCall()) {
      return call.findServing(id -> id == own.get().clusterId())
          .filter(voice -> voice.id() != own.get().nodeId())
          .isPresent();
    }
  }

  private RollCall rollCall() throws IOException {
    return new RollCall(
        new SocketNetwork(), machine.cluster().client(), List.of(), RollCall.Haste.QUICK);
  }

  private MemberProcess process() {
    return MemberProcess.of(machine, DISK, new DiskDirectories(DISK, machine.place()), patience);
  }
}
