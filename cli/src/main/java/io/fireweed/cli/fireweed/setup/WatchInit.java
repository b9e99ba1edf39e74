package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.CallContext;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.DurationText;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.folder.FetchedFile;
import io.fireweed.restore.folder.LocationSearch;
import io.fireweed.restore.folder.SnapshotFolder;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.point.PointOpener;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WatchSettings;
import io.fireweed.setup.discover.ConfigurationDraft;
import io.fireweed.setup.discover.ServiceUnit;
import io.fireweed.store.Locations;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// `fireweed init --watch LOCATION`: the configuration and the agent of a machine that drills
/// another tool's snapshots. It may be repeated.
record WatchInit(Invocation call, String location) {
  private static final String USUAL_CLUSTER = "etcd";

  private static final Set<String> FITTING_FLAGS =
      Set.of(
          MachineInit.ENABLE,
          DryRunFlag.NAME,
          RepositoryFlags.IDENTITY,
          RepositoryFlags.CLUSTER,
          MachineFlag.ID);

  static WatchInit of(Invocation call) {
    MachineInit.requireOnly(call, Configuration.WATCH, FITTING_FLAGS);
    if (!call.arguments().isEmpty() || call.text(Configuration.WATCH).isEmpty()) {
      throw MachineInit.usage("--watch requires the location of the snapshots, and takes no REPO");
    }
    if (call.all(RepositoryFlags.IDENTITY).size() > 1) {
      throw MachineInit.usage(
          "--watch accepts one --identity\nhint: put all identities into one file");
    }
    MachineInit.requireEnableFits(call);
    return new WatchInit(call, MachineInit.place(call.text(Configuration.WATCH)));
  }

  ExitCode run(WriteOut format) throws IOException {
    PrintStream err = call.terminal().err();
    Path file = MachineInit.file(call);
    Optional<Settings> settings =
        MachineInit.isConfigured(call) ? Optional.of(requireSameSetUp()) : Optional.empty();
    SnapshotFolder folder;
    try (OpenRepository access = open(settings)) {
      ObjectStore store = access.repository().store();
      folder = LocationSearch.list(store, store.location(), call.now());
    }
    SnapshotFolder.Choice choice = folder.newest();
    Duration maxAge =
        settings
            .flatMap(all -> all.agent().watch())
            .map(WatchSettings::maxAge)
            .or(choice.series()::suggestMaxAge)
            .orElse(WatchSettings.USUAL.maxAge());
    Optional<String> text = settings.isPresent() ? Optional.empty() : Optional.of(draft(maxAge));
    if (call.isOn(DryRunFlag.NAME)) {
      MachineInit.printPreview(call, format, text);
      err.println(
          "nothing was written; "
              + file
              + (text.isPresent() ? " would get these settings" : " would stay as it is"));
      return ExitCode.DONE;
    }
    boolean isSound = isNewestSound(settings, folder, choice);
    Optional<Finding> tooOld = choice.series().findTooOld(maxAge, call.now());
    tooOld.ifPresent(finding -> err.println("warning: " + finding.printed()));
    if (text.isPresent()) {
      try (AtomicFile configuration = new MachineInit(call, Optional.empty()).begin()) {
        configuration.file().write(Bytes.ofUtf8(text.get()).buffer(), 0);
        configuration.publish();
      }
      err.println("wrote " + file);
    } else {
      err.println("kept " + file + " as it is; to change a setting, edit it");
    }
    print(format, folder, choice, maxAge);
    if (call.isOn(MachineInit.ENABLE)) {
      new ServiceUnit(FirstBackup.AGENT, call.terminal().environment()).enableAndStart();
      err.println("enabled and started " + FirstBackup.AGENT);
    } else {
      err.println(InitVerb.nextStep(call, ""));
    }
    return isSound && tooOld.isEmpty() ? ExitCode.DONE : ExitCode.DAMAGED;
  }

  private Settings requireSameSetUp() throws IOException {
    Settings settings = Configuration.read(call);
    if (settings.agent().watch().isEmpty() || !Locations.isSame(settings.repository(), location)) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          call.text(Configuration.FLAG)
              + " is already set up, but not to watch this location; it was not changed",
          "edit that file, or name another with -c");
    }
    return settings;
  }

  private OpenRepository open(Optional<Settings> settings) throws IOException {
    return RepositoryFlags.open(call, Optional.of(location), settings, Persistence.NONE);
  }

  /// A missing right or key is refused now, and does not become the agent's first alarm.
  private boolean isNewestSound(
      Optional<Settings> settings, SnapshotFolder folder, SnapshotFolder.Choice choice)
      throws IOException {
    PointOpener opener =
        new PointOpener(
            new LocalDisk(),
            _ -> open(settings),
            Optional.empty(),
            PointFlags.folders(call),
            new RemarkPrinter(call.terminal()),
            call.clock());
    try (FetchedFile newest =
        opener.fetch(new PointName.InFolder(folder, Optional.of(choice), OptionalLong.empty()))) {
      return newest.taken().isComplete();
    } catch (CorruptException damage) {
      call.terminal().err().println("warning: " + Code.BACKUP_DAMAGED.tag(FailureText.of(damage)));
      return false;
    }
  }

  private void print(
      WriteOut format, SnapshotFolder folder, SnapshotFolder.Choice choice, Duration maxAge) {
    call.terminal()
        .out()
        .println(
            switch (format) {
              case TABLE ->
                  "watching %s in %s; an alarm follows if a drill fails, or if none comes for %s"
                      .formatted(
                          Humanize.count(choice.files().size(), "snapshot"),
                          folder.location(),
                          DurationText.printGo(maxAge));
              case JSON ->
                  new Json()
                      .beginObject()
                      .name("location")
                      .value(folder.location())
                      .name("configuration")
                      .value(MachineInit.file(call).toString())
                      .name("max_age_seconds")
                      .value(maxAge.toSeconds())
                      .end()
                      .toString();
            });
  }

  private String draft(Duration maxAge) {
    boolean isPreview = call.isOn(DryRunFlag.NAME);
    String cluster = call.findText(RepositoryFlags.CLUSTER).orElse(USUAL_CLUSTER);
    StringBuilder yaml =
        new StringBuilder(
                "# This machine drills the snapshots of another tool, and only reads them.\n")
            .append(
                ConfigurationDraft.line(
                    "repository",
                    isPreview
                        ? CallContext.tellable(location).orElse(MachineInit.HIDDEN)
                        : location))
            .append("watch:\n  max-age: " + maxAge.toHours() + "h\ncluster:\n")
            .append(ConfigurationDraft.line("  name", Settings.folderName(cluster, "--cluster")))
            .append("drill:\n  every: 24h\n");
    call.allPaths(RepositoryFlags.IDENTITY).stream()
        .findFirst()
        .or(
            () ->
                Optional.ofNullable(
                        call.terminal().environment().get(RepositoryFlags.IDENTITY_VARIABLE))
                    .filter(name -> !name.isEmpty())
                    .map(RawWords::path))
        .map(path -> ConfigurationDraft.line("  identity-file", path.toAbsolutePath().normalize()))
        .ifPresent(line -> yaml.append("encryption:\n").append(line));
    call.findText(MachineFlag.ID)
        .map(id -> ConfigurationDraft.line("machine-id", Settings.folderName(id, "--machine-id")))
        .ifPresent(yaml::append);
    return yaml + MachineInit.environmentSection(call, List.of(location));
  }
}
