package io.fireweed.cli.fireweed.setup;

import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.backup.BackupVerb;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.fireweed.node.NodeVerbs;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.text.ShellWord;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.guard.PodGuard;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.recovery.kubeadm.StaticPods;
import io.fireweed.recovery.kubeadm.Units;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.settings.Settings;
import io.fireweed.setup.discover.ServiceUnit;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// What `fireweed init` does once a machine has its configuration: the guard of a static pod, the
/// first backup and the agent. Each step may be repeated.
final class FirstBackup {
  static final String AGENT = "fireweed-agent";

  private final Invocation call;
  private final Settings settings;
  private final PrintStream err;
  private final boolean isNew;

  FirstBackup(MachineInit init) throws IOException {
    this.settings = Configuration.read(init.call());
    this.err = init.call().terminal().err();
    this.isNew = init.draft().isPresent();
    String name = settings.configured().names().stream().findFirst().orElse("");
    // The repository may already know this cluster under another name than the flag gives.
    if (!settings.configured().areSeveral()
        && !init.call().findText(RepositoryFlags.CLUSTER).orElse(name).equalsIgnoreCase(name)) {
      err.println("note: --cluster is ignored, because this cluster is already called " + name);
      this.call = Hints.with(Map.of(RepositoryFlags.CLUSTER, name), init.call());
    } else {
      this.call = init.call();
    }
  }

  /// @param identity the secret key, if this call has made it
  ExitCode run(Optional<String> identity) throws IOException {
    Settings.Cluster cluster = RepositoryFlags.clusters(call, settings).getFirst();
    BackupReport report =
        settings.kubeadm().isPresent()
            ? backUpStaticPod(new KubeadmFolder(settings.kubeadm().get()))
            : backUp(cluster);
    ServiceUnit agent = new ServiceUnit(AGENT, call.terminal().environment());
    boolean wasRunning = ServiceUnit.isSystemdRunning() && agent.isEnabledAndActive();
    boolean starts = call.isOn(MachineInit.ENABLE) && !wasRunning;
    if (starts) {
      agent.enableAndStart();
      err.println("enabled and started " + AGENT);
    }
    ExitCode checked =
        call.isOn(MachineInit.DISCOVER)
            ? new InitCheck(call, settings, cluster.name())
                .run(identity, report.revision(), isNew || starts)
            : ExitCode.DONE;
    if (!MachineInit.file(call).equals(Path.of(Configuration.flag().fallback()))) {
      err.println("next: keep it saved: fireweed run -c " + ShellWord.of(MachineInit.file(call)));
    } else if (!starts && !wasRunning) {
      err.println("next: keep it saved: systemctl enable --now " + AGENT);
    }
    return checked == ExitCode.DONE ? BackupVerb.exitCode(report.problems()) : checked;
  }

  private BackupReport backUp(Settings.Cluster cluster) throws IOException {
    BackupReport report =
        BackupVerb.run(call, settings, settings.repository(), cluster, BackupJob.Scope.WHAT_IS_DUE);
    err.println("saved revision " + report.revision());
    return report;
  }

  /// Also puts the guard in place, if that was asked for.
  private BackupReport backUpStaticPod(KubeadmFolder folder) throws IOException {
    Machine machine = NodeVerbs.machine(call, settings);
    Units units = new Units(folder);
    // With --discover, its own lines and those of doctor say all this.
    boolean explains = call.isOn(MachineInit.KUBEADM);
    if (explains) {
      describe(machine, folder);
    }
    if (call.isOn(MachineInit.GUARD)) {
      installGuard(units, machine.member());
    }
    BackupReport report = backUp(machine.cluster());
    if (call.isOn(MachineInit.GUARD)) {
      // The next machine's etcd must not restart before this one is back.
      PodGuard guard = new PodGuard(machine, err::println);
      guard.requireSpare();
      guard.allow();
      new StaticPods(folder, err::println).awaitRestartedEtcd();
    } else if (explains && !units.isGuardEnabled()) {
      err.println(
          "next: keep a blank disk from founding an empty cluster, which restarts etcd here once: fireweed init --kubeadm --guard");
    }
    return report;
  }

  private void describe(Machine machine, KubeadmFolder folder) throws IOException {
    Settings.Member member = machine.member();
    err.println(
        "the member "
            + StoredText.shown(member.name())
            + member.release().map(release -> ", etcd " + release.label()).orElse("")
            + ", is at "
            + machine.cluster().client().endpoints().getFirst()
            + " and in "
            + member.dataDir());
    KubeadmSettings.findOtherEtcd(folder)
        .ifPresent(other -> err.println("warning: " + other.printed()));
  }

  private void installGuard(Units units, Settings.Member member) throws IOException {
    units.installGuard(
        Path.of(System.getProperty("fireweed.programs", "/usr/bin")),
        call.pathFlag(Configuration.FLAG),
        Stream.of(
                Stream.of(member.dataDir()),
                member.walDir().stream(),
                settings.repositories().stream()
                    .filter(place -> place.startsWith("file:/"))
                    .map(place -> RawWords.path(place.substring("file:".length())).normalize()))
            .flatMap(paths -> paths)
            .toList());
    err.println("enabled " + Units.GUARD);
  }
}
