package io.fireweed.recovery.control;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.Reminder;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.kubeadm.PodStartWatch;
import io.fireweed.recovery.kubeadm.StaticPods;
import io.fireweed.recovery.machine.LocalQuota;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.process.EtcdFlags;
import io.fireweed.recovery.process.RunningMember;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Stops and starts this machine's member as a static pod.
final class PodProcess implements MemberProcess {

  private static final Duration UNLOCK_LIMIT = Duration.ofMinutes(3);
  private static final Pattern OTHER_QUOTA_SOURCE =
      Pattern.compile("ETCD_QUOTA_BACKEND_BYTES|ETCD_CONFIG_FILE|envFrom");

  private final KubeadmFolder folder;
  private final StaticPods pods;
  private final Directories directories;
  private final Waiter waiter;
  private Map<Path, FileTime> logsBeforeStart = Map.of();
  private PodStartWatch watch;

  PodProcess(KubeadmFolder folder, Directories directories, Waiter waiter) {
    this.folder = folder;
    this.pods = new StaticPods(folder, waiter::say);
    this.directories = directories;
    this.waiter = waiter;
    this.watch = new PodStartWatch(waiter.elapsed(), waiter::say);
  }

  @Override
  public void stop() throws IOException {
    pods.stopEtcd();
    Retry retry = Retry.every(Duration.ofMillis(250)).within(UNLOCK_LIMIT);
    try (Reminder _ = new Reminder(waiter::say, "for etcd to release its data directory")) {
      while (directories.isInUse()) {
        if (retry.isOver()) {
          throw new RefusedException(
              Code.MEMBER_STILL_RUNNING,
              "etcd still runs on "
                  + directories.place().dataDir()
                  + ", although its manifest was moved away",
              "start the kubelet, or stop that etcd yourself; then run the command again");
        }
        Waiting.pause(retry.nextPause());
      }
    }
  }

  @Override
  public void start() throws IOException {
    if (directories.findMark().isPresent()) {
      pods.spareWaitingMember();
    }
    logsBeforeStart = pods.etcdLogs();
    pods.startEtcd();
    watch = new PodStartWatch(waiter.elapsed(), waiter::say);
  }

  @Override
  public Optional<String> findForceFlag() throws IOException {
    return folder
        .find(Component.ETCD)
        .filter(pod -> pod.findFlag(EtcdFlags.FORCE).filter(EtcdFlags::isTrue).isPresent())
        .map(pod -> pod.file().toString());
  }

  @Override
  public List<EtcdFlags> configuredFlags() throws IOException {
    return folder.find(Component.ETCD).map(PodProcess::flagsOf).stream().toList();
  }

  private static EtcdFlags flagsOf(StaticPod pod) {
    return new EtcdFlags(pod.words(), List.of(), _ -> "");
  }

  /// Only the manifest's command line is read. So the quota is unknown if the pod may get it from a
  /// variable or a file.
  @Override
  public Optional<Long> findQuotaBytes() throws IOException {
    return folder
        .find(Component.ETCD)
        .filter(pod -> !OTHER_QUOTA_SOURCE.matcher(pod.text()).find())
        .flatMap(pod -> LocalQuota.findIn(flagsOf(pod)));
  }

  @Override
  public void requireAlive() throws IOException {
    watch.see(
        pods.runs(Component.ETCD)
            ? PodStartWatch.Sign.PROCESS
            : logsBeforeStart.entrySet().containsAll(pods.etcdLogs().entrySet())
                ? PodStartWatch.Sign.NONE
                : PodStartWatch.Sign.NEW_LOG,
        waiter.elapsed());
  }

  @Override
  public List<RunningMember> running() {
    return RunningMember.all();
  }
}
