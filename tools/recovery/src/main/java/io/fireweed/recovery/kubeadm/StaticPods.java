package io.fireweed.recovery.kubeadm;

import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.ListText;
import io.fireweed.host.Reminder;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.EtcdServers;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Stops and starts the pods of a control plane. The kubelet reacts to a moved manifest only after
/// a delay, so most methods wait for it. Every call can safely be repeated.
///
/// @param say takes a line for the operator
public record StaticPods(KubeadmFolder folder, Consumer<String> say) {
  /// A pod gets 30 seconds to exit, and a kubelet that has missed the move reads its folder again
  /// after 20 seconds.
  private static final Duration STOP_LIMIT = Duration.ofMinutes(3);

  /// Long enough to pull an image, and to pass the startup probe.
  public static final Duration START_LIMIT = Duration.ofMinutes(10);

  /// The shortest wait after a manifest was moved, because the kubelet may still start a container
  /// that it was about to restart.
  private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /// The check in `/readyz` of Fireweed's etcd that fails until all members of a recovery vote and
  /// have caught up.
  private static final String RECOVERY_CHECK = "recovery";

  private static final String STATE = "initial-cluster-state";
  private static final String EXISTING = "existing";

  /// The flag that [#neverFounding] adds.
  public static final String NEVER_FOUNDING = "--" + STATE + "=" + EXISTING;

  /// Stops etcd, and also the API server if it uses no other member. That API server could serve
  /// nothing, and the kubelet's calls to it would hang for a minute before the kubelet starts etcd
  /// again.
  public void stopEtcd() throws IOException {
    stop(
        EtcdServers.of(folder).usual().size() == 1
            ? List.of(Component.ETCD, Component.API_SERVER)
            : List.of(Component.ETCD));
  }

  /// Stops the given pods, and returns when none of them runs.
  public void stop(List<Component> components) throws IOException {
    Manifests manifests = new Manifests(folder);
    manifests.forgetHold();
    List<PodSigns> pods = new ArrayList<>();
    boolean hasMoved = false;
    for (Component component : components.reversed()) {
      for (Path file : manifests.takeOut(component)) {
        hasMoved = true;
        say.accept("moved " + file + " to " + folder.stopped());
      }
      folder.find(component).map(PodSigns::new).ifPresent(pods::add);
    }
    Retry retry = Retry.every(POLL_INTERVAL).within(STOP_LIMIT);
    Retry settling = Retry.every(POLL_INTERVAL).within(hasMoved ? SETTLE_TIME : Duration.ZERO);
    try (Reminder _ =
        new Reminder(
            say,
            "for the kubelet to stop "
                + ListText.of(components.stream().map(Component::podName).toList()))) {
      for (List<String> left = running(pods);
          !left.isEmpty() || !settling.isOver();
          left = running(pods)) {
        if (!left.isEmpty() && retry.isOver()) {
          throw new RefusedException(
              Code.COMMAND_FAILED,
              "these pods still run, although their manifests were moved away: "
                  + String.join(", ", left),
              "start the kubelet, or stop the containers with crictl; then run the command again");
        }
        Waiting.pause(retry.nextPause());
      }
    }
  }

  private static List<String> running(List<PodSigns> pods) throws IOException {
    List<String> running = new ArrayList<>();
    for (PodSigns signs : pods) {
      signs.findRunning().ifPresent(sign -> running.add(signs.pod().name() + " as " + sign));
    }
    return running;
  }

  public boolean runs(Component component) throws IOException {
    Optional<StaticPod> pod = folder.find(component);
    return pod.isPresent() && new PodSigns(pod.get()).findRunning().isPresent();
  }

  /// {@return the log files of etcd's containers, with their modification times} They change at
  /// each start, even if the container exits before its process can be seen.
  public Map<Path, FileTime> etcdLogs() {
    Path pods = folder.resolve(Path.of("/var/log/pods"));
    Map<Path, FileTime> logs = new HashMap<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(pods, "kube-system_etcd-*")) {
      for (Path pod : found) {
        for (Path log : KubeadmFolder.entries(pod.resolve(Component.ETCD.podName()))) {
          logs.put(log, Files.getLastModifiedTime(log));
        }
      }
    } catch (IOException | DirectoryIteratorException gone) {
      // The kubelet deletes old logs at any time, and may keep them elsewhere.
    }
    return logs;
  }

  /// Keeps etcd's startup probe from killing a member that waits for a late machine.
  ///
  /// The change to the manifest is never undone, because that would restart the pod. It does no
  /// harm: the excluded check ends with the plan, and upstream etcd has no such check.
  public void spareWaitingMember() throws IOException {
    Manifests manifests = new Manifests(folder);
    if (manifests.isOut(Component.ETCD)) {
      boolean _ =
          manifests.edit(stopped(Component.ETCD), pod -> pod.startingWithout(RECOVERY_CHECK));
    }
  }

  /// Waits until etcd runs with the flags of its current manifest, and is ready. The old process
  /// may take 30 seconds to exit.
  public void awaitRestartedEtcd() throws IOException {
    PodSigns etcd = new PodSigns(folder.require(Component.ETCD));
    Retry retry = Retry.every(POLL_INTERVAL.multipliedBy(4)).within(START_LIMIT);
    try (Reminder _ = new Reminder(say, "for etcd to be ready again")) {
      while (etcd.isOutdated() || !etcd.isReady()) {
        if (retry.isOver()) {
          throw new UnavailableException(
              Code.COMMAND_FAILED,
              "etcd is not ready again after " + START_LIMIT.toMinutes() + " minutes",
              "see journalctl -u kubelet, and leave the other machines alone until it is");
        }
        Waiting.pause(retry.nextPause());
      }
    }
  }

  /// Gives etcd's manifest back to the kubelet, and returns without waiting for etcd.
  public void startEtcd() throws IOException {
    Manifests manifests = new Manifests(folder);
    manifests.forgetHold();
    Units units = new Units(folder);
    if (manifests.isOut(Component.ETCD) && units.isGuardEnabled()) {
      // The flag is added while the pod is stopped anyway. Otherwise the guard would add it at the
      // kubelet's next start, which could restart etcd on all machines at once.
      try {
        boolean _ = manifests.edit(stopped(Component.ETCD), StaticPods::neverFounding);
      } catch (RefusedException unedited) {
        say.accept("warning: " + unedited.getMessage());
      }
    }
    start(Component.ETCD);
    units.startKubelet();
  }

  /// {@return etcd's manifest with the flag that makes etcd exit on a blank disk, instead of
  /// founding an empty cluster}
  public static StaticPod neverFounding(StaticPod etcd) {
    return etcd.withFlag(STATE, EXISTING);
  }

  public static boolean mayFound(StaticPod etcd) {
    return !etcd.findFlag(STATE).equals(Optional.of(EXISTING));
  }

  private StaticPod stopped(Component component) throws IOException {
    return StaticPod.read(folder.stopped().resolve(component.fileName()));
  }

  public boolean areClientsStopped() throws IOException {
    Manifests manifests = new Manifests(folder);
    return Component.CLIENTS.stream().anyMatch(manifests::isOut)
        || !manifests.othersOut().isEmpty();
  }

  /// Starts the API server, waits until it is ready, and then starts the controller manager and the
  /// scheduler.
  public void startClients() throws IOException {
    startOthers();
    start(Component.API_SERVER);
    Optional<StaticPod> server = folder.find(Component.API_SERVER);
    Retry retry = Retry.every(POLL_INTERVAL.multipliedBy(4)).within(START_LIMIT);
    try (Reminder _ =
        new Reminder(say, "for kube-apiserver to be ready; its log is under /var/log/pods")) {
      while (server.isPresent() && !new PodSigns(server.get()).isReady()) {
        if (retry.isOver()) {
          throw new UnavailableException(
              Code.COMMAND_FAILED,
              "etcd runs, but kube-apiserver is not ready after "
                  + START_LIMIT.toMinutes()
                  + " minutes",
              Advice.of(
                      "see journalctl -u kubelet, and the pod's log under /var/log/pods; then start the other pods: ")
                  .run("fireweed node start"));
        }
        Waiting.pause(retry.nextPause());
      }
    }
    start(Component.CONTROLLER_MANAGER);
    start(Component.SCHEDULER);
  }

  /// Starts the same pods as [#startClients], without waiting for the API server. The other pods
  /// retry until it is ready.
  public void startClientsAtOnce() throws IOException {
    startOthers();
    for (Component client : Component.CLIENTS) {
      start(client);
    }
  }

  private void startOthers() throws IOException {
    Manifests manifests = new Manifests(folder);
    for (String other : manifests.othersOut()) {
      say.accept("starting " + other);
      manifests.putIn(other);
    }
  }

  /// Creates the missing directories and output files that a pod mounts, because the kubelet starts
  /// no pod whose volume of the type `File` or `Directory` is missing.
  private void provideVolumes(StaticPod pod) throws IOException {
    for (Path directory : pod.volumesOfType("Directory")) {
      Files.createDirectories(folder.resolve(directory));
    }
    for (Path file :
        pod.volumesOfType("File").stream().map(folder::resolve).filter(Files::notExists).toList()) {
      if (!folder.writtenBy(pod).contains(file)) {
        throw new RefusedException(
            Code.FILES_NOT_SAVED,
            pod.name() + " cannot start: it mounts " + file + ", which is missing",
            "put it there, and run the command again");
      }
      Files.createDirectories(file.resolveSibling(""));
      LocalDisk.allowingShares().create(file).close();
    }
  }

  private void start(Component component) throws IOException {
    Manifests manifests = new Manifests(folder);
    if (manifests.isOut(component)) {
      provideVolumes(stopped(component));
      say.accept("starting " + component.podName());
      manifests.putIn(component.fileName());
      for (Path copy : folder.copiesOf(component, folder.stopped())) {
        say.accept(
            "note: "
                + copy
                + " stays there; the kubelet would take it for a second "
                + component.podName());
      }
    }
  }
}
