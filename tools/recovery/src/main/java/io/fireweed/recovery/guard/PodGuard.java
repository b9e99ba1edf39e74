package io.fireweed.recovery.guard;

import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.AdviceSink;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.kubeadm.EtcdRestart;
import io.fireweed.recovery.kubeadm.Manifests;
import io.fireweed.recovery.kubeadm.StaticPods;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.restore.plan.Peer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/// The guard for etcd in a static pod. It cannot make the pod's start fail, so it moves the
/// manifests out of the kubelet's folder instead.
///
/// The guard runs only before the kubelet starts, so it misses a disk that is emptied while the
/// kubelet runs. For that case, it keeps `--initial-cluster-state=existing` in the manifest, with
/// which etcd founds no new cluster.
///
/// @param say takes a line for the operator
public record PodGuard(Machine machine, AdviceSink say) {
  /// Asks the repository. That is needed only if the data directory is blank.
  public interface Store {
    /// {@return true only if the repository has answered, and has no backups of the cluster}
    boolean lacksBackups();
  }

  private Directories directories() {
    return new DiskDirectories(new LocalDisk(), machine.place());
  }

  /// {@return why etcd must not start, if it would found an empty cluster in place of a known
  /// cluster}
  public Optional<RefusedException> findObjection(Store store) throws IOException {
    if (machine.findKubeadm().isEmpty()
        || directories().findWholeIdentity().isPresent()
        || (new EmptyStartCheck(machine).keptHeads().isEmpty() && store.lacksBackups())) {
      return Optional.empty();
    }
    return Optional.of(
        new RefusedException(
            Code.DATA_DIR_EMPTY,
            "%s has no data of the member %s of %s, so etcd would create an empty cluster there"
                .formatted(machine.place().dataDir(), machine.name(), machine.cluster().name()),
            Advice.of(
                    "mount its disk, and restart the kubelet. If the data is lost and other members have a quorum: ")
                .run("fireweed node join")
                .and(". If they have none: ")
                .run("fireweed node recover")
                .and(". For a new cluster, change cluster.name")));
  }

  /// Moves the manifests out of the kubelet's folder. Nothing is moved if etcd's manifest is not
  /// there, because `kubeadm join` may be running.
  public void hold() throws IOException {
    Optional<KubeadmFolder> folder =
        machine
            .findKubeadm()
            .filter(one -> Files.exists(one.manifests().resolve(Component.ETCD.fileName())));
    if (folder.isEmpty()) {
      return;
    }
    try (Closeable _ = lock()) {
      if (RunningMember.all().stream()
          .anyMatch(one -> one.isDeleted() && one.runsOn(machine.place()))) {
        say.accept(
            Advice.of(
                    "warning: etcd runs on its deleted directory, and is left running; save what it has: ")
                .run("fireweed backup -c FILE"));
      } else {
        new Manifests(folder.get()).hold();
        say.accept("the manifests wait in " + folder.get().stopped());
      }
    }
  }

  /// Moves back the manifests that [#hold] has moved, and adds the flag to etcd's manifest that
  /// keeps it from founding a cluster.
  public void allow(EtcdRestart restart) throws IOException {
    Optional<Manifests> manifests = machine.findKubeadm().map(Manifests::new);
    if (manifests.isEmpty() || !(manifests.get().isHeld() || wantsFlag(restart))) {
      return;
    }
    try (Closeable _ = lock()) {
      try {
        StaticPod etcd = manifests.get().folder().require(Component.ETCD);
        if (wantsFlag(restart) && manifests.get().edit(etcd, StaticPods::neverFounding)) {
          say.accept(
              "added "
                  + StaticPods.NEVER_FOUNDING
                  + " to "
                  + etcd.file()
                  + (restart == EtcdRestart.ALLOWED ? "; the kubelet restarts that pod once" : ""));
        }
      } finally {
        if (manifests.get().release()) {
          say.accept("the manifests are back in " + manifests.get().folder().manifests());
        }
      }
    }
  }

  private boolean wantsFlag(EtcdRestart restart) throws IOException {
    return lacksFlag()
        && (restart == EtcdRestart.ALLOWED
            || RunningMember.all().stream().noneMatch(one -> one.runsOn(machine.place())));
  }

  /// {@return whether etcd's manifest lacks the flag that [#allow] adds}
  public boolean lacksFlag() throws IOException {
    return StaticPods.mayFound(machine.findKubeadm().orElseThrow().require(Component.ETCD))
        && directories().findWholeIdentity().isPresent();
  }

  /// Refuses if [#allow] would restart a member that its cluster needs for a quorum right now.
  public void requireSpare() throws IOException {
    if (!lacksFlag()) {
      return;
    }
    try (ClientProbe probe =
        new ClientProbe(
            new SocketNetwork(), machine.cluster().client(), List.of(), ClientProbe.Wait.FOR_ALL)) {
      Optional<ClientProbe.Responder> serving = probe.findServing(_ -> true);
      List<Peer> voters = serving.map(ClientProbe.Responder::voters).orElse(List.of());
      List<String> silent =
          Peer.names(voters.stream().filter(voter -> probe.find(voter.id()).isEmpty()).toList());
      if (voters.isEmpty()
          || (!silent.isEmpty() && voters.size() - silent.size() - 1 <= voters.size() / 2)) {
        throw new RefusedException(
            Code.MEMBER_NOT_READY,
            "--guard must restart etcd here, but "
                + (voters.isEmpty()
                    ? "the cluster has no quorum"
                    : "the cluster would lose its quorum, with no answer from "
                        + String.join(", ", silent))
                + "; etcd was not restarted",
            Advice.of("when they are back: ").run("fireweed init --kubeadm --guard"));
      }
      if (voters.size() < 3) {
        say.accept(
            "warning: with fewer than three members, the API is unavailable while etcd restarts");
      }
    }
  }

  /// The lock keeps the guard from moving manifests while a recovery is moving them.
  private Closeable lock() throws IOException {
    return new WorkFiles.OnDisk(new LocalDisk(), machine).lock();
  }
}
