package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.text.RawWords;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.Settings;
import io.fireweed.setup.discover.ConfigurationDraft;
import io.fireweed.setup.discover.Discovery;
import io.fireweed.setup.init.InitContext;
import io.fireweed.setup.init.InitRemark;
import io.fireweed.setup.init.KeyChoice;
import io.fireweed.setup.init.MachineSetup;
import io.fireweed.setup.init.RepeatedSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/// `fireweed init` with `--discover` or `--kubeadm`, up to the written configuration.
record MachineInit(Invocation call, WriteOut format) {
  ExitCode run() throws IOException {
    InitContext context = InitTerminal.context(call);
    Optional<MachineSetup> setup =
        findDraft(context).map(draft -> new MachineSetup(context, request(draft)));
    if (call.isOn(DryRunFlag.NAME)) {
      printPreview(setup.map(MachineSetup::preview));
      return ExitCode.DONE;
    }
    Optional<String> identity = Optional.empty();
    if (setup.isPresent()) {
      List<KitText> kits = Kits.read(call, call.all(RepositoryFlags.IDENTITY));
      KeyChoice keys = InitFlags.findKeys(call).orElse(new KeyChoice.NewPair());
      identity = setup.get().run(kits, keys, new KitOutput(call, format)).identity();
    } else {
      context.caller().hear(new InitRemark.ConfigurationKept());
    }
    return ConfiguredInit.of(call).run(identity, setup.isPresent());
  }

  /// {@return the draft of a new configuration; nothing if the machine keeps the one that it has}
  private Optional<ConfigurationDraft> findDraft(InitContext context) throws IOException {
    boolean isConfigured = context.configuration().isFilledIn();
    // A second call with the same words goes on where the first has ended.
    boolean wantsKit =
        call.isGiven(InitFlags.OUTPUT) && Files.notExists(call.pathFlag(InitFlags.OUTPUT));
    Optional<Settings> settings =
        isConfigured ? Optional.of(repeated().requireAgreeingSettings(context)) : Optional.empty();
    if (wantsKit && (isConfigured || call.isGiven(RepositoryFlags.IDENTITY))) {
      throw InitFlags.usage(
          "--output cannot write a new recovery kit, because this machine uses the keys of an earlier init\nhint: leave it out; the kit is the one that the first init wrote");
    }
    if (!isConfigured && !call.isOn(DryRunFlag.NAME)) {
      InitFlags.requireNamedKit(call);
    }
    Optional<ConfigurationDraft> draft = isConfigured ? Optional.empty() : Optional.of(draft());
    if (call.isOn(InitFlags.GUARD)
        && settings.flatMap(Settings::kubeadm).isEmpty()
        && draft
            .filter(one -> one.recovery() == ConfigurationDraft.Recovery.BY_STATIC_PODS)
            .isEmpty()) {
      throw InitFlags.usage(
          "--guard is only for kubeadm's etcd\nhint: leave it out; the package guards etcd.service by itself");
    }
    return draft;
  }

  private RepeatedSetup repeated() {
    return new RepeatedSetup(
        call.arguments().stream().findFirst(), call.isOn(InitFlags.KUBEADM), findNamedFolder());
  }

  private Optional<KubeadmFolder> findNamedFolder() {
    return call.arguments().stream()
        .skip(1)
        .map(RawWords::path)
        .map(KubeadmFolder::new)
        .findFirst();
  }

  private ConfigurationDraft draft() throws IOException {
    if (call.arguments().isEmpty()
        || call.arguments().getFirst().isEmpty()
        || Files.isDirectory(RawWords.path(call.arguments().getFirst()).resolve("manifests"))) {
      throw InitFlags.usage(
          "--"
              + (call.isOn(InitFlags.KUBEADM) ? InitFlags.KUBEADM : InitFlags.DISCOVER)
              + " requires a REPO before it\nhint: such as s3://bucket/prefix, or a directory that all machines mount");
    }
    if (call.isOn(InitFlags.KUBEADM)) {
      return ConfigurationDraft.ofKubeadm(
          findNamedFolder().orElse(new KubeadmFolder(KubeadmFolder.USUAL)));
    }
    return new Discovery(
            DiscoveryFlags.read(call),
            call.terminal().environment(),
            (subject, fact) ->
                call.terminal()
                    .err()
                    .println("found    %-9s %s".formatted(subject, StoredText.shown(fact))))
        .draft(InitFlags.file(call));
  }

  private MachineSetup.Request request(ConfigurationDraft draft) {
    // With --kubeadm alone, the operator gives the agent its credentials before starting it.
    boolean copiesVariables = call.isOn(InitFlags.DISCOVER) || call.isOn(InitFlags.ENABLE);
    return new MachineSetup.Request(
        call.arguments().getFirst(),
        call.isOn(InitFlags.KEYS_ELSEWHERE) ? draft.withKeysElsewhere() : draft,
        findGiven(RepositoryFlags.CLUSTER),
        findGiven(MachineFlag.ID),
        copiesVariables,
        call.isOn(DiscoveryFlags.ACCEPT_SAME_DISK));
  }

  /// {@return the value of a flag that was given, even if the value is empty}
  private Optional<String> findGiven(String flag) {
    return call.isGiven(flag) ? Optional.of(call.text(flag)) : Optional.empty();
  }

  private void printPreview(Optional<String> text) {
    InitTerminal.printPreview(call, format, text);
    call.terminal()
        .err()
        .println(
            "nothing was written, and the repository was not tried; "
                + InitFlags.file(call)
                + (text.isPresent()
                    ? " would get these settings and the keys for writing"
                    : " is set up, and would stay as it is"));
  }
}
