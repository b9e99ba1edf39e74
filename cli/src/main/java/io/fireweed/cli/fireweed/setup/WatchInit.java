package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.text.DurationText;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.RawWords;
import io.fireweed.restore.point.PointOpener;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.setup.init.RepositoryPlace;
import io.fireweed.setup.init.WatchSetup;
import io.fireweed.store.Locations;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/// `fireweed init --watch LOCATION`, which runs [WatchSetup].
record WatchInit(Invocation call, WriteOut format, String location) implements WatchSetup.Caller {
  private static final Set<String> FITTING_FLAGS =
      Set.of(
          InitFlags.ENABLE,
          DryRunFlag.NAME,
          RepositoryFlags.IDENTITY,
          RepositoryFlags.CLUSTER,
          MachineFlag.ID);

  static WatchInit of(Invocation call, WriteOut format) {
    InitFlags.requireOnly(call, Configuration.WATCH, FITTING_FLAGS);
    if (!call.arguments().isEmpty() || call.text(Configuration.WATCH).isEmpty()) {
      throw InitFlags.usage("--watch requires the location of the snapshots, and takes no REPO");
    }
    Kits.requireFiles(Kits.names(call, call.terminal().environment()), Configuration.WATCH);
    if (call.all(RepositoryFlags.IDENTITY).size() > 1) {
      throw InitFlags.usage(
          "--watch accepts one --identity\nhint: put all identities into one file");
    }
    InitFlags.requireEnableFits(call);
    return new WatchInit(call, format, RepositoryPlace.absolute(call.text(Configuration.WATCH)));
  }

  ExitCode run() throws IOException {
    WatchSetup.Request request =
        new WatchSetup.Request(
            location,
            call.findText(RepositoryFlags.CLUSTER),
            call.findText(MachineFlag.ID),
            call.isOn(InitFlags.ENABLE));
    WatchSetup setup = new WatchSetup(InitTerminal.context(call), request, this);
    if (call.isOn(DryRunFlag.NAME)) {
      Optional<String> text = setup.preview();
      InitTerminal.printPreview(call, format, text);
      call.terminal()
          .err()
          .println(
              "nothing was written; "
                  + InitFlags.file(call)
                  + (text.isPresent() ? " would get these settings" : " would stay as it is"));
      return ExitCode.DONE;
    }
    WatchSetup.Result result = setup.run();
    if (!request.enablesAgent()) {
      InitTerminal.printNextStep(call, "");
    }
    return switch (result) {
      case SOUND -> ExitCode.DONE;
      case DAMAGED_OR_TOO_OLD -> ExitCode.DAMAGED;
    };
  }

  @Override
  public OpenRepository open(Optional<Settings> settings) throws IOException {
    return RepositoryFlags.open(
        call, Optional.of(Locations.withoutPattern(location)), settings, Persistence.NONE);
  }

  @Override
  public PointOpener opener(Optional<Settings> settings) {
    return new PointOpener(
        new LocalDisk(),
        _ -> open(settings),
        Optional.empty(),
        PointFlags.folders(call),
        new RemarkPrinter(call.terminal()),
        call.clock());
  }

  @Override
  public Optional<Path> findIdentityFile() {
    return Kits.names(call, call.terminal().environment()).stream().findFirst().map(RawWords::path);
  }

  @Override
  public void watching(WatchSetup.Snapshots snapshots) {
    call.terminal()
        .out()
        .println(
            switch (format) {
              case TABLE ->
                  "watching %s in %s; an alarm follows if a drill fails, or if none comes for %s"
                      .formatted(
                          Humanize.count(snapshots.folder().files().size(), "snapshot"),
                          snapshots.folder().selection(),
                          DurationText.printGo(snapshots.maxAge()));
              case JSON ->
                  new Json()
                      .beginObject()
                      .name("location")
                      .value(snapshots.folder().selection())
                      .name("configuration")
                      .value(InitFlags.file(call).toString())
                      .name("max_age_seconds")
                      .value(snapshots.maxAge().toSeconds())
                      .end()
                      .toString();
            });
  }
}
