package io.fireweed.recovery.node;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.object.Keys;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.control.Clients;
import io.fireweed.recovery.control.MachineClients;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.fence.ForcedStart;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.PodNote;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.settings.DirectoryCheck;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plans;
import java.io.Closeable;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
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
      process().stop();
    }
  }

  /// Starts the member, and its clients when it serves. The caller has asked the guard.
  ///
  /// @param plans nothing if the store is out of reach
  public HashAgreement start(
      Optional<Plans> plans,
      Keys keys,
      OtherRepository other,
      Optional<String> history,
      NodeOptions.ClusterChoice clusterChoice,
      InstantSource clock)
      throws IOException {
    try (Closeable _ = new WorkFiles.OnDisk(DISK, machine).lock()) {
      Directories directories = new DiskDirectories(DISK, machine.place(), waiter::warnSkipped);
      Optional<WalMetadata> own = directories.findWholeIdentity();
      boolean wasDown = !directories.isInUse();
      boolean hadQuorum = wasDown && requireStartable(directories, clusterChoice);
      process().start();
      boolean isRecovering = plans.flatMap(all -> all.findOpen(clock.instant())).isPresent();
      // In a pod, a learner is always a join that has not ended.
      MemberWait.Scope alone =
          machine.isPod() ? MemberWait.Scope.THIS_MEMBER : MemberWait.Scope.THIS_VOTER_OR_LEARNER;
      MemberWait wait =
          new MemberWait(
              machine,
              keys,
              new MemberWait.Wish(
                  isRecovering ? MemberWait.Scope.ALL : alone, clusterChoice, history),
              waiter);
      // If the others have a quorum, stopping this member again would not keep clients out.
      if (wasDown && own.isPresent() && !hadQuorum) {
        wait.onWrongCluster(
            (cluster, flaw) -> {
              if (cluster == own.get().clusterId()) {
                throw stopAgain(own.get(), flaw);
              }
            });
      }
      HashAgreement agreement = wait.await(plans, other, clock);
      if (wasDown
          && own.isPresent()
          && agreement.names().contains(machine.name())
          && clusterChoice == NodeOptions.ClusterChoice.OF_THE_BACKUPS
          && !directories.isInUse()) {
        throw stopAgain(
            own.get(),
            new Finding(
                Code.WRONG_SETTING,
                "member.start has started %s on another directory than %s"
                    .formatted(machine.name(), machine.place().dataDir()),
                DirectoryCheck.NAME_THE_NEWER));
      }
      if (hadQuorum) {
        try (ClientProbe probe = probeClients()) {
          ForcedStart.requireNone(probe, agreement);
        }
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

  /// Clients would write to the wrong cluster for as long as the command waits for the right one.
  private RefusedException stopAgain(WalMetadata own, Finding flaw) throws IOException {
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

  /// Refuses what would make a second cluster.
  ///
  /// @return whether the cluster of the directory serves, and has other members
  private boolean requireStartable(Directories directories, NodeOptions.ClusterChoice clusterChoice)
      throws IOException {
    Optional<WalMetadata> own = directories.findWholeIdentity();
    if (own.isEmpty()) {
      return false;
    }
    List<Peer> voters = directories.findVoters(machine.place());
    requireOwn(own.get(), voters);
    try (ClientProbe probe = probeClients()) {
      Optional<ClientProbe.Responder> serving =
          probe.findServing(id -> id == own.get().clusterId());
      Optional<String> other =
          serving.isPresent()
              ? Optional.empty()
              : probe.findOther(own.get().clusterId(), client().endpoints());
      if (other.isPresent()) {
        throw new Finding(
                Code.TWO_CLUSTERS,
                "cannot start on %s, which belongs to cluster %s: %s"
                    .formatted(
                        machine.place().dataDir(),
                        new ClusterId(own.get().clusterId()),
                        other.get()),
                Advice.of("if that one counts: ")
                    .run("fireweed node join")
                    .and(
                        ". If not, stop it and keep its data directories, or correct the endpoints; then run the command again"))
            .refusal();
      }
      if (clusterChoice == NodeOptions.ClusterChoice.OF_THE_BACKUPS) {
        DirectoryCheck.requireStopped(own.get(), probe, directories);
      }
      boolean hasQuorum =
          serving.filter(responder -> responder.id() != own.get().nodeId()).isPresent();
      if (hasQuorum || voters.size() > 1) {
        ForcedStart.requireNotSet(process());
      }
      if (hasQuorum) {
        requireListed(own.get(), serving.orElseThrow());
      }
      return hasQuorum;
    }
  }

  /// A removed member would only exit again. If it was also forced, it would crash the others.
  private void requireListed(WalMetadata identity, ClientProbe.Responder serving) {
    List<Member> members = serving.members();
    if (!members.isEmpty() && members.stream().noneMatch(one -> one.getID() == identity.nodeId())) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "cannot start on %s: the cluster at %s no longer lists its member %s"
                  .formatted(
                      machine.place().dataDir(),
                      serving.endpoint(),
                      new MemberId(identity.nodeId())),
              Advice.of("replace it: ").run("fireweed node join"))
          .refusal();
    }
  }

  /// Two members with one id would vote twice.
  private void requireOwn(WalMetadata identity, List<Peer> voters) {
    Optional<Peer> held =
        voters.stream().filter(voter -> voter.id() == identity.nodeId()).findFirst();
    if (held.filter(voter -> !voter.name().equals(machine.name())).isPresent()
        && Peer.names(voters).contains(machine.name())) {
      throw new Finding(
              Code.WRONG_MACHINE,
              "cannot start %s: member.data-dir, %s, is the directory of %s"
                  .formatted(machine.name(), machine.place().dataDir(), held.get().name()),
              Advice.of("correct member.name or member.data-dir; if it is a copy, replace it: ")
                  .run("fireweed node join"))
          .refusal();
    }
  }

  private ClientProbe probeClients() throws IOException {
    return new ClientProbe(new SocketNetwork(), client(), List.of(), ClientProbe.Wait.BRIEFLY);
  }

  /// A stopped member cannot name the others, but this machine's last backup can.
  private ClientOptions client() {
    return new WorkFiles.OnDisk(DISK, machine)
        .keptHeads().stream()
            .filter(kept -> kept.isOf(machine.cluster().name(), machine.id()))
            .max(KeptHead.ORDER)
            .map(kept -> KnownEndpoint.clientOf(machine.cluster(), kept.head()))
            .orElse(machine.cluster().client());
  }

  private MemberProcess process() {
    return MemberProcess.of(machine, DISK, new DiskDirectories(DISK, machine.place()), waiter);
  }
}
