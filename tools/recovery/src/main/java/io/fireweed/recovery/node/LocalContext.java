package io.fireweed.recovery.node;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.recovery.build.LocalDbOperations;
import io.fireweed.recovery.build.PlanDb;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.control.MachineClients;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Connects a [CommandContext] to the real disks, processes and network of this machine.
public final class LocalContext {
  private LocalContext() {}

  /// {@return the checks of this machine's directory before its member starts}
  public static StartPhase startingChecks(
      Machine machine,
      Optional<String> history,
      NodeOptions.ClusterChoice clusterChoice,
      Backups backups,
      Plans plans,
      Waiter waiter,
      InstantSource clock)
      throws IOException {
    NodeOptions options =
        new NodeOptions(
            NodeOptions.Verb.JOIN,
            Optional.empty(),
            history,
            new OperatorDecisions(List.of(), List.of(), UncommittedTail.KEEP),
            NodeOptions.Directory.ASK,
            List.of(),
            NodeOptions.Access.SHARED,
            clusterChoice);
    return new StartPhase(open(new LocalDisk(), machine, options, backups, plans, waiter, clock));
  }

  /// {@return the context of a command on this machine}
  static CommandContext open(
      Disk disk,
      Machine machine,
      NodeOptions options,
      Backups backups,
      Plans plans,
      Waiter waiter,
      InstantSource clock)
      throws IOException {
    DiskDirectories directories = new DiskDirectories(disk, machine.place(), waiter::warnSkipped);
    PlanDb planDb = new PlanDb(backups, directories);
    return new CommandContext(
        machine,
        options,
        backups,
        plans,
        directories,
        new WorkFiles.OnDisk(disk, machine, waiter::warnSkipped),
        MemberProcess.of(machine, disk, directories, waiter),
        MachineClients.find(machine, disk, waiter),
        new SocketNetwork(),
        context -> new LocalDbOperations(context, backups, disk, directories, planDb),
        waiter,
        clock);
  }
}
