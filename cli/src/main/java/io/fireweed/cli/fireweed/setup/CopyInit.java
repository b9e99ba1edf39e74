package io.fireweed.cli.fireweed.setup;

import io.fireweed.agent.status.CopyFacts;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.copy.Copier;
import io.fireweed.archive.copy.CopyReport;
import io.fireweed.archive.copy.Route;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.settings.CopySettings;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.ObjectStore;
import io.fireweed.archive.store.Persistence;
import io.fireweed.archive.store.Stores;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.CallContext;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.fireweed.repository.CopyVerb;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.discover.ConfigurationDraft;
import io.fireweed.recovery.discover.ServiceUnit;
import io.fireweed.recovery.discover.StoreVariables;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// `fireweed init REPO --copy-from SOURCE`: the first copy, the configuration and the agent of a
/// machine that keeps a protected copy. Each step may be repeated.
record CopyInit(Invocation call, String from, String to) {
  static final String FLAG = "copy-from";

  private static final Set<String> FITTING_FLAGS =
      Set.of(
          FLAG,
          Configuration.FLAG,
          MachineInit.ENABLE,
          DryRunFlag.NAME,
          RepositoryFlags.IDENTITY,
          MachineFlag.ID,
          WriteOut.flag().name());

  static CopyInit of(Invocation call) {
    for (String flag : new TreeSet<>(call.flags().given().keySet())) {
      if (!FITTING_FLAGS.contains(flag)) {
        throw MachineInit.usage("--" + flag + " cannot be used with --copy-from");
      }
    }
    if (call.arguments().size() != 1
        || call.arguments().contains("")
        || call.text(FLAG).isEmpty()) {
      throw MachineInit.usage(
          "--copy-from requires the repository to copy, and one REPO for the copy");
    }
    if (call.all(RepositoryFlags.IDENTITY).size() > 1) {
      throw MachineInit.usage(
          "--copy-from accepts one --identity\nhint: append the other identities to the recovery kit");
    }
    MachineInit.requireEnableFits(call);
    MachineInit.requireNamedKit(call);
    return new CopyInit(
        call, MachineInit.place(call.text(FLAG)), MachineInit.place(call.arguments().getFirst()));
  }

  ExitCode run(WriteOut format) throws IOException {
    PrintStream err = call.terminal().err();
    Path file = MachineInit.file(call);
    Optional<Settings> settings =
        MachineInit.isConfigured(call) ? Optional.of(requireSameSetUp()) : Optional.empty();
    Optional<String> text = settings.isPresent() ? Optional.empty() : Optional.of(draft());
    if (call.isOn(DryRunFlag.NAME)) {
      MachineInit.printPreview(call, format, text);
      err.println(
          "nothing was written; "
              + file
              + (text.isPresent() ? " would get these settings" : " would stay as it is"));
      return ExitCode.DONE;
    }
    ExitCode result;
    if (text.isEmpty()) {
      err.println("kept " + file + " as it is; to change a setting, edit it");
      result = copy(format, settings);
    } else {
      // A destination that is refused must leave no configuration behind.
      try (AtomicFile configuration = new MachineInit(call, Optional.empty()).begin()) {
        configuration.file().write(Bytes.ofUtf8(text.get()).buffer(), 0);
        result = copy(format, settings);
        configuration.publish();
      }
      err.println("wrote " + file);
    }
    Settings written = Configuration.read(call);
    CopyFacts.knownCopy(written).remember();
    if (written.agent().drill().isEmpty()) {
      err.println(
          "note: the copy is not drilled; for that, set encryption.identity-file and drill: on in "
              + file);
    }
    if (call.isOn(MachineInit.ENABLE)) {
      new ServiceUnit(FirstBackup.AGENT, call.terminal().environment()).enableAndStart();
      err.println("enabled and started " + FirstBackup.AGENT);
    } else {
      err.println(InitVerb.nextStep(call, ""));
    }
    return result;
  }

  private Settings requireSameSetUp() throws IOException {
    Settings settings = Configuration.read(call);
    if (!Stores.isSame(settings.repository(), to)
        || settings.agent().copy().filter(copy -> Stores.isSame(copy.from(), from)).isEmpty()) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          call.text(Configuration.FLAG)
              + " is already set up, but not for this copy; it was not changed",
          "keep the copy on a machine outside the cluster; for a second copy, name another file with -c");
    }
    return settings;
  }

  private ExitCode copy(WriteOut format, Optional<Settings> settings) throws IOException {
    Map<String, String> shell = call.terminal().environment();
    Optional<CopySettings> section = settings.flatMap(all -> all.agent().copy());
    Persistence patient = RepositoryFlags.patient(call, Persistence.Scope.EVERYTHING);
    try (ObjectStore source =
            Stores.open(from, section.map(CopySettings::environment).orElse(shell), patient);
        ObjectStore copy =
            Stores.open(to, settings.map(Settings::environment).orElse(shell), patient)) {
      Route route =
          CopyVerb.route(call, source, copy, section.map(CopySettings::bytesPerSecond).orElse(0L));
      CopyReport report;
      try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
        report = new Copier(call.clock()).compare(route, progress);
      }
      InitVerb.probe(call, copy);
      return CopyVerb.print(call, format, route, report, 0);
    }
  }

  /// {@return the configuration for the clusters that the source has now}
  private String draft() throws IOException {
    Optional<Path> kit =
        call.allPaths(RepositoryFlags.IDENTITY).stream()
            .findFirst()
            .map(path -> path.toAbsolutePath().normalize());
    StringBuilder yaml =
        new StringBuilder(
            "# This machine keeps a protected copy. No etcd machine may have its credentials.\n");
    yaml.append(ConfigurationDraft.line("repository", shown(to)))
        .append("copy:\n")
        .append(ConfigurationDraft.line("  from", shown(from)));
    yaml.append("  keep: ").append(CopySettings.USUAL_KEEP.toDays()).append("d\nclusters:\n");
    try (OpenRepository source =
        OpenRepository.of(
            from,
            Optional.empty(),
            call.terminal().environment(),
            kit.map(Path::toString).stream().toList(),
            Optional.empty(),
            Persistence.NONE)) {
      Keys keys = source.repository().keys();
      if (kit.isPresent() && !(keys.hasIdentity() && keys.hasLinkKey())) {
        throw new RefusedException(
            Code.KEYS_NEEDED,
            kit.get() + " lacks the secret key or the link key, and a drill needs both",
            "name the recovery kit; if you use your own age key, append it to the kit");
      }
      Catalog catalog = source.recentCatalog();
      catalog.clusters().forEach(name -> yaml.append(ConfigurationDraft.line("  - name", name)));
      boolean isEncrypted =
          catalog.folders().stream()
              .flatMap(folder -> folder.findNewest().stream())
              .anyMatch(ObjectName::isEncrypted);
      yaml.append(isEncrypted && kit.isEmpty() ? "drill: off\n" : "drill: {every: 24h}\n");
    }
    kit.ifPresent(
        path ->
            yaml.append("encryption:\n").append(ConfigurationDraft.line("  identity-file", path)));
    call.findText(MachineFlag.ID)
        .ifPresent(
            id ->
                yaml.append(
                    ConfigurationDraft.line(
                        "machine-id", Settings.folderName(id, "--machine-id"))));
    Map<String, String> variables = variables();
    if (!variables.isEmpty()) {
      call.terminal()
          .err()
          .println(
              "note: the configuration gets this shell's " + String.join(", ", variables.keySet()));
      yaml.append("environment:\n");
      variables.forEach(
          (name, value) ->
              yaml.append(
                  ConfigurationDraft.line(
                      "  " + name, call.isOn(DryRunFlag.NAME) ? MachineInit.HIDDEN : value)));
    }
    return yaml.toString();
  }

  private String shown(String place) {
    return call.isOn(DryRunFlag.NAME)
        ? CallContext.tellable(place).orElse(MachineInit.HIDDEN)
        : place;
  }

  private Map<String, String> variables() {
    Map<String, String> variables = new TreeMap<>();
    Set<String> warnings = new TreeSet<>();
    for (String place : List.of(from, to)) {
      variables.putAll(
          StoreVariables.choose(
              place, call.terminal().environment(), StoreVariables.OF_THE_UNITS, warnings::add));
    }
    warnings.forEach(text -> call.terminal().err().println("warning: " + text));
    return variables;
  }
}
