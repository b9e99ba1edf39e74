package io.fireweed.cli.fireweed.setup;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.fireweed.repository.FilesVerbs;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.control.UnitSettings;
import io.fireweed.restore.files.FileRestore;
import io.fireweed.restore.files.PointFiles;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsEdit;
import io.fireweed.setup.discover.ServiceUnit;
import io.fireweed.setup.discover.StoreVariables;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Persistence;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// `fireweed init REPO --restore-machine NAME`: gives this machine the files that a machine has
/// saved, and makes that machine's configuration use REPO. The configuration is written last, so
/// the command can be repeated after an interruption.
record RestoredInit(Invocation call, String location) {
  static final String FLAG = "restore-machine";
  static final String HISTORY = "history";

  static RestoredInit of(Invocation call) {
    MachineInit.requireOnly(
        call,
        FLAG,
        Set.of(MachineInit.REPLACE, RepositoryFlags.IDENTITY, RepositoryFlags.CLUSTER, HISTORY));
    if (call.arguments().size() != 1
        || call.arguments().contains("")
        || call.text(FLAG).isEmpty()) {
      throw MachineInit.usage("--restore-machine requires the name of a member, and one REPO");
    }
    MachineInit.requireNamedKit(call);
    return new RestoredInit(call, MachineInit.place(call.arguments().getFirst()));
  }

  ExitCode run(WriteOut format) throws IOException {
    boolean isConfigured = MachineInit.isConfigured(call);
    PointFiles files = readFiles();
    SavedFile saved = requireConfiguration(files);
    SettingsEdit before = SettingsEdit.of(saved.path(), saved.content());
    Map<String, String> variables =
        StoreVariables.chooseOverriding(
            location, shell(), StoreVariables.OF_THE_UNITS, text -> say("warning: " + text));
    SettingsEdit after =
        before
            .withRepository(location)
            .withoutRcloneConf()
            .withVariables(StoreVariables::isOfAStore, variables);
    FileRestore restore = new FileRestore(Path.of("/"), files.set().source());
    List<FileRestore.Item> items =
        restore.survey(
            Stream.concat(
                    otherFiles(files, after, variables),
                    Stream.of(saved.withContent(after.content())))
                .toList());
    if (isConfigured
        && items.getLast().state() != FileRestore.State.SAME
        && !call.isOn(MachineInit.REPLACE)) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          call.text(Configuration.FLAG) + " is already set up; nothing was written",
          "if this machine is to become %s, add --replace, which keeps the present files under other names"
              .formatted(files.told()));
    }
    write(format, files, restore, items);
    if (before.hasSecondRepository()) {
      say("note: the second repository was left out, because the old machines could write to it");
    }
    if (!variables.isEmpty()) {
      say("note: the configuration gets this shell's " + String.join(", ", variables.keySet()));
    }
    warnOfFormerVariables(variables);
    Settings settings = Configuration.read(call);
    try (ObjectStore store = Stores.open(settings.repository(), settings.environment())) {
      InitVerb.probe(call, store);
    }
    if (settings.member().isPresent() || settings.kubeadm().isPresent()) {
      say("next: if the cluster is lost, run on each of its machines: " + recoverCommand());
    }
    return ExitCode.DONE;
  }

  private PointFiles readFiles() throws IOException {
    try (OpenRepository access =
        RepositoryFlags.open(
            call,
            Optional.of(location),
            Optional.empty(),
            RepositoryFlags.patient(call, Persistence.Scope.EVERYTHING))) {
      PointFiles files =
          PointFiles.all(
                  access.recentCatalogOfOne(),
                  new Moment.Latest(),
                  call.findText(HISTORY),
                  Optional.of(call.text(FLAG)))
              .getFirst();
      files.remarks().forEach(text -> RemarkPrinter.note(call, StoredText.shown(text)));
      return files;
    }
  }

  /// The configuration goes back to its own path, because other paths in it may be relative.
  private SavedFile requireConfiguration(PointFiles files) {
    Path file = MachineInit.file(call);
    Optional<SavedFile> saved = files.set().find(file).filter(RestoredInit::isConfiguration);
    if (saved.isPresent()) {
      return saved.get();
    }
    throw new NotFoundException(
        Code.FILES_NOT_SAVED,
        "%s has not saved a configuration at %s; nothing was written".formatted(files.told(), file),
        files.set().files().stream()
            .filter(RestoredInit::isConfiguration)
            .findFirst()
            .map(other -> "run this again with -c " + StoredText.shown(ShellWord.of(other.path())))
            .orElse("write it as docs/restore/runbook.md#recover-on-new-machines shows"));
  }

  private static boolean isConfiguration(SavedFile file) {
    try {
      return file.type() == SavedFile.Type.FILE
          && SettingsEdit.of(file.path(), file.content()).hasRepository();
    } catch (Fault other) {
      return false;
    }
  }

  /// With kubeadm, only what the configuration needs is chosen. `node recover` restores the rest,
  /// since it must also hold the pods back, and may give the member another address.
  private Stream<SavedFile> otherFiles(
      PointFiles files, SettingsEdit settings, Map<String, String> variables) {
    return files.set().files().stream()
        .filter(file -> !file.path().equals(MachineInit.file(call)))
        .filter(file -> !holdsNewCredentials(file.path(), variables))
        .filter(
            file ->
                files.set().source().kubeadm().isEmpty()
                    || file.path().equals(StoreVariables.OF_THE_UNITS)
                    || (file.type() == SavedFile.Type.FILE
                        && settings.names(file.path(), shell())));
  }

  /// {@return whether the operator may have prepared that file for the new repository}
  private boolean holdsNewCredentials(Path file, Map<String, String> variables) {
    if (file.equals(StoreVariables.OF_THE_UNITS)) {
      return !UnitSettings.variablesIn(file).isEmpty();
    }
    String home = shell().getOrDefault("HOME", System.getProperty("user.home"));
    return Files.isRegularFile(file)
        && (variables.containsValue(file.toString())
            || file.startsWith(home + "/.aws")
            || file.startsWith(home + "/.config/rclone"));
  }

  private void write(
      WriteOut format, PointFiles files, FileRestore restore, List<FileRestore.Item> items)
      throws IOException {
    List<String> written = new ArrayList<>();
    List<String> kept = new ArrayList<>();
    for (FileRestore.Item item : items) {
      restore.write(item).map(Path::toString).ifPresent(kept::add);
      if (item.file().type() != SavedFile.Type.DIRECTORY
          && item.state() != FileRestore.State.SAME) {
        written.add(item.target().toString());
      }
    }
    if (items.stream().anyMatch(item -> item.target().toString().contains("/systemd/"))) {
      ServiceUnit.reloadAll(shell());
    }
    FilesVerbs.noteForeignOwners(call, restore);
    PrintStream out = call.terminal().out();
    if (format == WriteOut.JSON) {
      out.println(
          new Json()
              .beginObject()
              .name("configuration")
              .value(MachineInit.file(call).toString())
              .name("machine")
              .value(files.machine())
              .name("written")
              .values(written)
              .name("kept")
              .values(kept)
              .end());
    } else {
      written.forEach(path -> out.println("wrote  " + StoredText.shown(path)));
      kept.forEach(path -> out.println("kept   " + StoredText.shown(path)));
      out.println("this machine has the configuration of " + files.told() + ", with " + location);
    }
  }

  /// The services read variables that this command does not have, so its trial says nothing of
  /// them.
  private void warnOfFormerVariables(Map<String, String> overriding) {
    List<String> names =
        UnitSettings.variablesIn(StoreVariables.OF_THE_UNITS).entrySet().stream()
            .filter(one -> !one.getValue().equals(shell().get(one.getKey())))
            .map(Map.Entry::getKey)
            .filter(name -> StoreVariables.isOfStoreAt(location, name))
            .filter(name -> !overriding.containsKey(name))
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      Finding warning =
          new Finding(
              Code.WRONG_SETTING,
              "the agent will use %s from %s, which may be those of the former repository"
                  .formatted(String.join(", ", names), StoreVariables.OF_THE_UNITS),
              "correct or remove them there");
      say("warning: " + warning.printed());
    }
  }

  private String recoverCommand() {
    StringBuilder command = new StringBuilder("fireweed node recover");
    call.allPaths(RepositoryFlags.IDENTITY)
        .forEach(kit -> command.append(" --identity ").append(ShellWord.of(kit)));
    Stream.of(HISTORY, RepositoryFlags.CLUSTER, Configuration.FLAG)
        .filter(call::isGiven)
        .forEach(flag -> command.append(" --" + flag + " " + ShellWord.of(call.text(flag))));
    return command.toString();
  }

  private Map<String, String> shell() {
    return call.terminal().environment();
  }

  private void say(String line) {
    call.terminal().err().println(line);
  }
}
