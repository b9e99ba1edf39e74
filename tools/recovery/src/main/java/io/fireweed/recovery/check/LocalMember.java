package io.fireweed.recovery.check;

import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.SocketNetwork;
import java.io.IOException;
import java.util.List;

/// This machine's member as `fireweed node start` and `stop` see it. They must work while the
/// storage is down, so this needs no repository.
public record LocalMember(Machine machine, Waiter waiter) {
  private static final Disk DISK = new LocalDisk();

  public MemberProcess process() {
    return MemberProcess.of(machine, DISK, new DiskDirectories(DISK, machine.place()), waiter);
  }

  public ClientProbe probeClients() throws IOException {
    return new ClientProbe(new SocketNetwork(), client(), List.of(), ClientProbe.Wait.BRIEFLY);
  }

  /// A stopped member cannot name the others, but this machine's last backup can.
  ClientOptions client() {
    return new WorkFiles.OnDisk(DISK, machine)
        .keptHeads().stream()
            .filter(kept -> kept.isOf(machine.cluster().name(), machine.id()))
            .max(KeptHead.ORDER)
            .map(kept -> KnownEndpoint.clientOf(machine.cluster(), kept.head()))
            .orElse(machine.cluster().client());
  }

  /// Stops a member that should not have started. Otherwise clients would write to the wrong
  /// cluster while the command waits for the right one.
  ///
  /// @return the refusal with which the command ends
  public RefusedException stopAgain(WalMetadata own, Finding flaw) throws IOException {
    process().stop();
    boolean stillRuns;
    try (ClientProbe probe = probeClients()) {
      stillRuns = probe.find(own.clusterId(), own.nodeId()).isPresent();
    }
    return new RefusedException(
        flaw.code(),
        flaw.message()
            + "; "
            + machine.name()
            + (stillRuns ? " still answers after member.stop: stop it" : " was stopped again"),
        flaw.hint()
            .and(". To start it all the same, and give up the writes that it lacks: ")
            .run("fireweed node start --accept-other-history"));
  }
}
