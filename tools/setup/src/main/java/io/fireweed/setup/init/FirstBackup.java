package io.fireweed.setup.init;

import io.fireweed.backup.job.BackupReport;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.RawWords;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.guard.PodGuard;
import io.fireweed.recovery.kubeadm.EtcdRestart;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.recovery.kubeadm.StaticPods;
import io.fireweed.recovery.kubeadm.Units;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.settings.Settings;
import io.fireweed.setup.discover.ServiceUnit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// The steps after a member's machine has got its configuration: the guard of a static pod, the
/// first backup and the agent. Each step may be repeated.
public final class FirstBackup {
  /// The cluster to back up, and the further steps to take.
  ///
  /// @param describesStaticPod whether to report kubeadm's member, and what its guard lacks
  public record Request(
      Settings settings,
      Settings.Cluster cluster,
      boolean describesStaticPod,
      GuardChoice guard,
      boolean enablesAgent) {}

  /// How a static pod is to be guarded.
  public enum GuardChoice {
    UNCHANGED,
    /// Enables the unit, unless it is enabled already. Neither this nor the unit restarts etcd.
    WITHOUT_RESTART,
    /// Also adds the flag to etcd's manifest at once, which restarts etcd.
    WHOLE
  }

  /// The steps that the first backup shares with other commands.
  public interface Caller {
    Machine machine() throws IOException;

    BackupReport backUp(Settings.Cluster cluster) throws IOException;
  }

  /// What became of the agent's service.
  public enum AgentState {
    WAS_RUNNING,
    STARTED,
    NOT_STARTED
  }

  public record Result(BackupReport backup, AgentState agent) {}

  private final InitContext context;
  private final Request request;
  private final Caller caller;

  public FirstBackup(InitContext context, Request request, Caller caller) {
    this.context = context;
    this.request = request;
    this.caller = caller;
  }

  public Result run() throws IOException {
    Optional<Path> kubeadm = request.settings().kubeadm();
    BackupReport report =
        kubeadm.isPresent()
            ? backUpStaticPod(new KubeadmFolder(kubeadm.get()))
            : backUp(request.cluster());
    if (ServiceUnit.isSystemdRunning() && context.agent().isEnabledAndActive()) {
      return new Result(report, AgentState.WAS_RUNNING);
    }
    if (!request.enablesAgent()) {
      return new Result(report, AgentState.NOT_STARTED);
    }
    context.startAgent();
    return new Result(report, AgentState.STARTED);
  }

  private BackupReport backUp(Settings.Cluster cluster) throws IOException {
    BackupReport report = caller.backUp(cluster);
    context.report(new InitRemark.Saved(report.revision()));
    return report;
  }

  /// Backs up kubeadm's etcd, and puts the guard in place unless the request declines it.
  private BackupReport backUpStaticPod(KubeadmFolder folder) throws IOException {
    Machine machine = caller.machine();
    Units units = new Units(folder);
    if (request.describesStaticPod()) {
      context.report(new InitRemark.MemberFound(machine));
      KubeadmSettings.findOtherEtcd(folder).ifPresent(context::warn);
    }
    if (request.guard() == GuardChoice.WHOLE) {
      installGuard(units, machine.member(), EtcdRestart.ALLOWED);
    } else if (request.guard() == GuardChoice.WITHOUT_RESTART && !units.isGuardEnabled()) {
      installGuard(units, machine.member(), EtcdRestart.NEVER);
    }
    BackupReport report = backUp(machine.cluster());
    PodGuard guard = new PodGuard(machine, this::reportProgress);
    if (request.guard() == GuardChoice.WHOLE) {
      guard.requireSpare();
      guard.allow(EtcdRestart.ALLOWED);
      // The next machine's etcd must not restart before this machine's etcd is back.
      new StaticPods(folder, text -> reportProgress(Advice.of(text))).awaitRestartedEtcd();
    } else if (request.describesStaticPod() && (!units.isGuardEnabled() || guard.lacksFlag())) {
      context.report(new InitRemark.GuardMissing());
    }
    return report;
  }

  private void installGuard(Units units, Settings.Member member, EtcdRestart restart)
      throws IOException {
    units.installGuard(
        Path.of(System.getProperty("fireweed.programs", "/usr/bin")),
        context.configuration().given(),
        Stream.of(
                Stream.of(member.dataDir()),
                member.walDir().stream(),
                request.settings().repositories().stream()
                    .filter(place -> place.startsWith("file:/"))
                    .map(place -> RawWords.path(place.substring("file:".length())).normalize()))
            .flatMap(paths -> paths)
            .toList(),
        restart);
    context.report(new InitRemark.GuardEnabled());
  }

  private void reportProgress(Advice text) {
    context.report(new InitRemark.OfStaticPod(text));
  }
}
