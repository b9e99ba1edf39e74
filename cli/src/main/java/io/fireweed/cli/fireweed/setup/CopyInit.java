package io.fireweed.cli.fireweed.setup;

import io.fireweed.agent.status.CopyFacts;
import io.fireweed.archive.copy.Copier;
import io.fireweed.archive.copy.CopyReport;
import io.fireweed.archive.copy.KnownCopy;
import io.fireweed.archive.copy.Route;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.fireweed.repository.CopyVerb;
import io.fireweed.settings.Settings;
import io.fireweed.setup.init.CopySetup;
import io.fireweed.setup.init.RepositoryPlace;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/// `fireweed init REPO --copy-from SOURCE`, which runs [CopySetup].
record CopyInit(Invocation call, WriteOut format) implements CopySetup.Caller {
  static final String FLAG = "copy-from";

  private static final Set<String> FITTING_FLAGS =
      Set.of(
          InitFlags.ENABLE,
          InitFlags.REPLACE,
          InitFlags.KEYS_ELSEWHERE,
          DryRunFlag.NAME,
          RepositoryFlags.IDENTITY,
          MachineFlag.ID);

  static CopyInit of(Invocation call, WriteOut format) {
    InitFlags.requireOnly(call, FLAG, FITTING_FLAGS);
    if (call.arguments().size() != 1
        || call.arguments().contains("")
        || call.text(FLAG).isEmpty()) {
      throw InitFlags.usage(
          "--copy-from requires the repository to copy, and one REPO for the copy");
    }
    if (call.all(RepositoryFlags.IDENTITY).size() > 1) {
      throw InitFlags.usage(
          "--copy-from accepts one --identity\nhint: append the other identities to a copy of the recovery kit that only this machine has");
    }
    InitFlags.requireEnableFits(call);
    Kits.requireFiles(call.all(RepositoryFlags.IDENTITY), FLAG);
    InitFlags.requireNamedKit(call);
    return new CopyInit(call, format);
  }

  ExitCode run() throws IOException {
    CopySetup.Request request =
        new CopySetup.Request(
            RepositoryPlace.absolute(call.text(FLAG)),
            RepositoryPlace.absolute(call.arguments().getFirst()),
            findKit(),
            call.findText(MachineFlag.ID),
            call.isOn(InitFlags.KEYS_ELSEWHERE),
            call.isOn(InitFlags.REPLACE),
            call.isOn(InitFlags.ENABLE));
    CopySetup setup = new CopySetup(InitTerminal.context(call), request, this);
    if (call.isOn(DryRunFlag.NAME)) {
      Optional<String> text = setup.preview();
      InitTerminal.printPreview(call, format, text);
      String ofExisting = request.mayReplace() ? " would get these places" : " would stay as it is";
      call.terminal()
          .err()
          .println(
              "nothing was written; "
                  + InitFlags.file(call)
                  + (text.isPresent() ? " would get these settings" : ofExisting));
      return ExitCode.DONE;
    }
    CopySetup.Result result = setup.run();
    if (!request.enablesAgent()) {
      InitTerminal.printNextStep(
          call, result.hasReplaced() ? "if the agent runs, stop it; then " : "");
    }
    return result.copy().problem().isPresent() ? ExitCode.DAMAGED : ExitCode.DONE;
  }

  @Override
  public Persistence persistence() {
    return RepositoryFlags.patient(call, Persistence.Scope.EVERYTHING);
  }

  @Override
  public Route route(ObjectStore source, ObjectStore destination, long bytesPerSecond) {
    return CopyVerb.route(call, source, destination, bytesPerSecond);
  }

  @Override
  public CopyReport copy(Route route) throws IOException {
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      return new Copier(call.clock()).compare(route, progress);
    }
  }

  @Override
  public void copied(Route route, CopyReport report) {
    ExitCode _ = CopyVerb.print(call, format, route, report, 0);
  }

  @Override
  public KnownCopy knownCopy(Settings settings) {
    return CopyFacts.knownCopy(settings);
  }

  private Optional<Path> findKit() {
    return call.allPaths(RepositoryFlags.IDENTITY).stream()
        .findFirst()
        .map(path -> path.toAbsolutePath().normalize());
  }
}
