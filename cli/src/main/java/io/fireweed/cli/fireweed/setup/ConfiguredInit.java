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
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.settings.Settings;
import io.fireweed.setup.init.ApiServerCheck;
import io.fireweed.setup.init.FirstBackup;
import io.fireweed.setup.init.InitContext;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// The rest of `fireweed init` with `--discover` or `--kubeadm`, once the machine has its
/// configuration: the first backup, the checks and the next step.
record ConfiguredInit(Invocation call, Settings settings) implements FirstBackup.Caller {
  static ConfiguredInit of(Invocation call) throws IOException {
    Settings settings = Configuration.read(call);
    String name = settings.configured().names().stream().findFirst().orElse("");
    // The repository may already know this cluster under another name than the flag gives.
    if (!settings.configured().areSeveral()
        && !call.findText(RepositoryFlags.CLUSTER).orElse(name).equalsIgnoreCase(name)) {
      RemarkPrinter.note(
          call, "--cluster is ignored, because this cluster is already called " + name);
      return new ConfiguredInit(Hints.with(Map.of(RepositoryFlags.CLUSTER, name), call), settings);
    }
    return new ConfiguredInit(call, settings);
  }

  /// @param identity the secret key, if this call has made it
  /// @param isNew whether this call has written the configuration
  ExitCode run(Optional<String> identity, boolean isNew) throws IOException {
    Settings.Cluster cluster =
        settings.member().isPresent()
            ? RepositoryFlags.clusterOfMember(call, settings)
            : RepositoryFlags.clusters(call, settings).getFirst();
    // With --discover, the lines of the discovery and of doctor already describe the static pod.
    boolean describesStaticPod = call.isOn(InitFlags.KUBEADM);
    FirstBackup.Request request =
        new FirstBackup.Request(
            settings, cluster, describesStaticPod, guard(), call.isOn(InitFlags.ENABLE));
    FirstBackup.Result result = new FirstBackup(InitTerminal.context(call), request, this).run();
    boolean hasChanged = isNew || result.agent() == FirstBackup.AgentState.STARTED;
    if (call.isOn(InitFlags.KEYS_ELSEWHERE) && !cluster.keysElsewhere()) {
      RemarkPrinter.note(
          call,
          "--keys-elsewhere applies only to this call; to keep it, set cluster.api-server-keys: elsewhere in "
              + InitFlags.file(call));
    } else {
      new ApiServerCheck(InitTerminal.context(call), settings, cluster).run();
    }
    ExitCode checked =
        call.isOn(InitFlags.DISCOVER)
            ? new InitVerdict(call, settings, cluster.name())
                .run(identity, result.backup().revision(), hasChanged)
            : ExitCode.DONE;
    PrintStream err = call.terminal().err();
    if (!InitFlags.file(call).equals(Path.of(Configuration.flag().fallback()))) {
      err.println(
          Advice.of("next: keep it saved: ")
              .run("fireweed run -c " + ShellWord.of(InitFlags.file(call)))
              .text());
    } else if (result.agent() == FirstBackup.AgentState.NOT_STARTED) {
      err.println("next: keep it saved: systemctl enable --now " + InitContext.AGENT);
    }
    return checked == ExitCode.DONE ? BackupVerb.exitCode(result.backup().problems()) : checked;
  }

  private FirstBackup.GuardChoice guard() {
    if (!call.isGiven(InitFlags.GUARD)) {
      return FirstBackup.GuardChoice.WITHOUT_RESTART;
    }
    return call.isOn(InitFlags.GUARD)
        ? FirstBackup.GuardChoice.WHOLE
        : FirstBackup.GuardChoice.UNCHANGED;
  }

  @Override
  public Machine machine() throws IOException {
    return NodeVerbs.machine(call, settings);
  }

  @Override
  public BackupReport backUp(Settings.Cluster cluster) throws IOException {
    return BackupVerb.run(
        call, settings, settings.repository(), cluster, BackupJob.Scope.WHAT_IS_DUE);
  }
}
