package io.fireweed.recovery.node;

import io.fireweed.archive.capture.KeptHead;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import io.fireweed.recovery.kubeadm.Manifests;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/// The guard of a static pod. It cannot refuse the start, so it takes the manifests from the
/// kubelet.
///
/// That happens only before the kubelet starts. For a disk that is emptied while it runs, the guard
/// keeps `--initial-cluster-state=existing` in the manifest, with which etcd founds no cluster.
///
/// @param say takes a line for the operator
public record PodGuard(Machine machine, Consumer<String> say) {
  static final String STATE = "initial-cluster-state";
  static final String EXISTING = "existing";

  /// Asks the store, which is needed only for a blank directory.
  public interface Store {
    /// {@return true only if it has answered, and has none of the cluster}
    boolean lacksBackups();
  }

  private Directories directories() {
    return new DiskDirectories(new LocalDisk(), machine.place());
  }

  /// {@return why etcd must not start, if it would found a cluster in place of a known one}
  public Optional<RefusedException> findObjection(Store store) throws IOException {
    if (machine.findKubeadm().isEmpty()
        || directories().findWholeIdentity().isPresent()
        || (!hasSavedUnderItsName() && store.lacksBackups())) {
      return Optional.empty();
    }
    return Optional.of(
        new RefusedException(
            machine.place().dataDir()
                + ": expected the member "
                + machine.name()
                + " of "
                + machine.cluster().name()
                + ", found no data, on which etcd would found an empty cluster",
            "mount its disk, and restart the kubelet. If the data is lost and other members have a quorum: fireweed node join. If they have none: fireweed node recover. For a new cluster, change cluster.name"));
  }

  private boolean hasSavedUnderItsName() {
    return KeptHead.all(machine.workDir()).stream()
        .anyMatch(kept -> kept.isOf(machine.cluster().name(), machine.id()));
  }

  /// Takes the pods from the kubelet.
  public void hold() throws IOException {
    whileNoRecovery(
        manifests -> {
          if (RunningMember.all().stream()
              .anyMatch(one -> one.isDeleted() && one.runsOn(machine.place()))) {
            say.accept(
                "etcd runs on its deleted directory, and is left running; save what it has: fireweed backup -c FILE");
          } else {
            manifests.hold();
            say.accept("the manifests wait in " + manifests.folder().stopped());
          }
        });
  }

  /// Gives back the pods that it has taken, and sees that etcd's cannot found a cluster.
  public void allow() throws IOException {
    whileNoRecovery(
        manifests -> {
          StaticPod etcd = manifests.folder().require(Component.ETCD);
          if (directories().findWholeIdentity().isPresent()
              && manifests.edit(etcd, pod -> pod.withFlag(STATE, EXISTING))) {
            say.accept(
                "added --"
                    + STATE
                    + "="
                    + EXISTING
                    + " to "
                    + etcd.file()
                    + "; the kubelet restarts that pod once");
          }
          if (manifests.release()) {
            say.accept("the manifests are back in " + manifests.folder().manifests());
          }
        });
  }

  private interface Change {
    void of(Manifests manifests) throws IOException;
  }

  private void whileNoRecovery(Change change) throws IOException {
    Optional<KubeadmFolder> folder = machine.findKubeadm();
    if (folder.isPresent()) {
      try (Closeable _ = new WorkFiles.OnDisk(new LocalDisk(), machine).lock()) {
        change.of(new Manifests(folder.get()));
      }
    }
  }
}
