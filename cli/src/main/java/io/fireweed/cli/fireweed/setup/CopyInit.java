package io.fireweed.cli.fireweed.setup;

import io.fireweed.agent.status.CopyFacts;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.copy.Copier;
import io.fireweed.archive.copy.CopyReport;
import io.fireweed.archive.copy.Route;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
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
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.CopySettings;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsEdit;
import io.fireweed.setup.discover.ConfigurationDraft;
import io.fireweed.setup.discover.ServiceUnit;
import io.fireweed.setup.discover.StoreVariables;
import io.fireweed.store.Locations;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Persistence;
import io.fireweed.store.UnusedLock;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// `fireweed init REPO --copy-from SOURCE`: the first copy, the configuration and the agent of a
/// machine that keeps a protected copy. Each step may be repeated.
record CopyInit(Invocation call, String from, String to) {
  static final String FLAG = "copy-from";

  private static final Set<String> FITTING_FLAGS =
      Set.of(
          MachineInit.ENABLE,
          MachineInit.REPLACE,
          DryRunFlag.NAME,
          RepositoryFlags.IDENTITY,
          MachineFlag.ID);

  static CopyInit of(Invocation call) {
    MachineInit.requireOnly(call, FLAG, FITTING_FLAGS);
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
        MachineInit.isConfigured(call) ? Optional.of(requireFittingSetUp()) : Optional.empty();
    Optional<String> text = settings.isPresent() ? Optional.empty() : Optional.of(draft());
    boolean replaces = settings.isPresent() && call.isOn(MachineInit.REPLACE);
    if (call.isOn(DryRunFlag.NAME)) {
      MachineInit.printPreview(call, format, text);
      err.println(
          "nothing was written; "
              + file
              + (text.isPresent()
                  ? " would get these settings"
                  : replaces ? " would get these places" : " would stay as it is"));
      return ExitCode.DONE;
    }
    ExitCode result;
    if (replaces) {
      result = replace(format, settings.orElseThrow());
    } else if (text.isEmpty()) {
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
      ServiceUnit agent = new ServiceUnit(FirstBackup.AGENT, call.terminal().environment());
      if (replaces) {
        agent.restartIfRunning();
      }
      agent.enableAndStart();
      err.println("enabled and started " + FirstBackup.AGENT);
    } else if (replaces) {
      err.println(InitVerb.nextStep(call, "if the agent runs, stop it; then "));
    } else {
      err.println(InitVerb.nextStep(call, ""));
    }
    return result;
  }

  private Settings requireFittingSetUp() throws IOException {
    Settings settings = Configuration.read(call);
    Optional<CopySettings> copy = settings.agent().copy();
    if (copy.isEmpty()) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          call.text(Configuration.FLAG)
              + " is already set up, but not for a copy; it was not changed",
          "keep the copy on a machine outside the cluster, or name another file with -c");
    }
    if (!call.isOn(MachineInit.REPLACE)
        && !(Locations.isSame(settings.repository(), to)
            && Locations.isSame(copy.get().from(), from))) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          call.text(Configuration.FLAG) + " is already set up for another copy; it was not changed",
          "add --replace to go on with the new copy, which leaves the files of the old one alone; for a second copy, name another file with -c");
    }
    return settings;
  }

  /// Makes the first copy by the changed configuration, and only then stores that.
  private ExitCode replace(WriteOut format, Settings old) throws IOException {
    Path file = MachineInit.file(call).toRealPath();
    SettingsEdit edit =
        withNewPlaces(SettingsEdit.of(MachineInit.file(call), Bytes.of(Files.readAllBytes(file))));
    Settings settings = Configuration.read(call, (_, environment) -> edit.read(environment));
    ExitCode result;
    try (AtomicFile configuration = AtomicFile.replacing(LocalDisk.allowingShares(), file)) {
      configuration.file().write(edit.content().buffer(), 0);
      FileOwner.copyWithMode(file, configuration.file().path());
      result = copy(format, Optional.of(settings));
      configuration.publish();
    }
    PrintStream err = call.terminal().err();
    err.println("wrote the new places into " + MachineInit.file(call));
    if (!Locations.isSame(old.repository(), to)) {
      err.println(
          "note: the agent no longer renews the locks of %s, or deletes its files"
              .formatted(CallContext.tellable(old.repository()).orElse("the old copy")));
    }
    return result;
  }

  /// The shell may have the credentials of the cluster's machines. So the copy keeps those that the
  /// configuration has for its kind of store.
  private SettingsEdit withNewPlaces(SettingsEdit old) {
    Set<String> warnings = new TreeSet<>();
    Map<String, String> shell = call.terminal().environment();
    Map<String, String> ofSource =
        StoreVariables.chooseOverriding(from, shell, StoreVariables.OF_THE_UNITS, warnings::add);
    if (ofSource.keySet().stream().noneMatch(StoreVariables::isOfAStore)) {
      ofSource = Map.of();
    }
    Map<String, String> ofCopy =
        old.variables().stream().anyMatch(name -> StoreVariables.isOfStoreAt(to, name))
            ? Map.of()
            : StoreVariables.choose(to, shell, StoreVariables.OF_THE_UNITS, warnings::add);
    warnings.forEach(text -> call.terminal().err().println("warning: " + text));
    MachineInit.noteVariables(
        call,
        Stream.concat(ofSource.keySet().stream(), ofCopy.keySet().stream()).distinct().toList());
    SettingsEdit edit =
        old.withRepository(to).withCopySource(from, ofSource).withVariables(_ -> false, ofCopy);
    Optional<Path> kit = findKit();
    return kit.isPresent() ? edit.withIdentityFile(kit.get()) : edit;
  }

  private Optional<Path> findKit() {
    return call.allPaths(RepositoryFlags.IDENTITY).stream()
        .findFirst()
        .map(path -> path.toAbsolutePath().normalize());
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
      Stores.findUnusedLock(copy).ifPresent(this::warnOfUnusedLock);
      return CopyVerb.print(call, format, route, report, 0);
    }
  }

  private void warnOfUnusedLock(UnusedLock lock) {
    Finding warning =
        new Finding(
            Code.STORAGE_MISCONFIGURED,
            "the bucket of the copy has Object Lock, but its location lacks lock and lock-days, so "
                + switch (lock) {
                  case LOCKS_NOTHING -> "no file is locked";
                  case LOCKS_BY_DEFAULT ->
                      "the agent does not renew the locks, and they end after the bucket's default retention";
                },
            "add parameters such as lock=compliance&lock-days=14 to repository in %s, and restart the agent"
                .formatted(MachineInit.file(call)));
    call.terminal().err().println("warning: " + warning.printed());
  }

  /// {@return the configuration for the clusters that the source has now}
  private String draft() throws IOException {
    Optional<Path> kit = findKit();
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
    return yaml + MachineInit.environmentSection(call, List.of(from, to));
  }

  private String shown(String place) {
    return call.isOn(DryRunFlag.NAME)
        ? CallContext.tellable(place).orElse(MachineInit.HIDDEN)
        : place;
  }
}
