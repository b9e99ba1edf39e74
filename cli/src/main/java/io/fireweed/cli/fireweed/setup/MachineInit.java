package io.fireweed.cli.fireweed.setup;

import io.fireweed.archive.object.Repository;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.CallContext;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.kit.RecoveryKit;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.RawWords;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.recovery.saved.SavedName;
import io.fireweed.recovery.saved.SavedRecipients;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.discover.ConfigurationDraft;
import io.fireweed.setup.discover.Discovery;
import io.fireweed.setup.discover.ServiceUnit;
import io.fireweed.setup.discover.StoreVariables;
import io.fireweed.store.Locations;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The configuration that `fireweed init` writes with `--discover` or `--kubeadm`.
///
/// @param draft absent if the configuration is there already, and stays as it is
record MachineInit(Invocation call, Optional<ConfigurationDraft> draft) {
  static final String DISCOVER = "discover";
  static final String KUBEADM = "kubeadm";
  static final String GUARD = "guard";
  static final String ENABLE = "enable";
  static final String REPLACE = "replace";
  static final String HIDDEN = "not shown";

  static boolean isWanted(Invocation call) {
    return call.isOn(DISCOVER) || call.isOn(KUBEADM);
  }

  /// {@return nothing without either flag}
  static Optional<MachineInit> find(Invocation call) throws IOException {
    requireFlagsFit(call);
    if (!isWanted(call)) {
      return Optional.empty();
    }
    boolean isConfigured = isConfigured(call);
    // A second call with the same words goes on where the first has ended.
    boolean wantsKit =
        call.isGiven(InitVerb.OUTPUT) && Files.notExists(call.pathFlag(InitVerb.OUTPUT));
    Optional<Settings> settings =
        isConfigured ? Optional.of(requireSameSetUp(call)) : Optional.empty();
    if (wantsKit && (isConfigured || call.isGiven(RepositoryFlags.IDENTITY))) {
      throw usage(
          "--output cannot write a new recovery kit, because this machine uses the keys of an earlier init\nhint: leave it out; the kit is the one that the first init wrote");
    }
    if (!isConfigured && !call.isOn(DryRunFlag.NAME)) {
      requireNamedKit(call);
    }
    Optional<ConfigurationDraft> draft =
        isConfigured ? Optional.empty() : Optional.of(draftFor(call));
    if (call.isOn(GUARD)
        && settings.flatMap(Settings::kubeadm).isEmpty()
        && draft
            .filter(one -> one.recovery() == ConfigurationDraft.Recovery.BY_STATIC_PODS)
            .isEmpty()) {
      throw usage(
          "--guard is only for kubeadm's etcd\nhint: leave it out; the package guards etcd.service by itself");
    }
    return Optional.of(new MachineInit(call, draft));
  }

  private static void requireFlagsFit(Invocation call) {
    if (call.isOn(DISCOVER) && call.isOn(KUBEADM)) {
      throw usage("give either --discover or --kubeadm, not both");
    }
    refuse(call, Stream.of(REPLACE), "--copy-from or --restore-machine");
    refuse(call, Stream.of(RestoredInit.HISTORY), "--restore-machine");
    if (!call.isOn(DISCOVER)) {
      refuse(call, DiscoveryFlags.flags().stream().map(Flag::name), "--discover");
    }
    if (!isWanted(call)) {
      refuse(call, Stream.of(GUARD), "--kubeadm");
      refuse(
          call,
          Stream.of(
              ENABLE,
              DryRunFlag.NAME,
              RepositoryFlags.IDENTITY,
              RepositoryFlags.CLUSTER,
              MachineFlag.ID),
          "--discover or --kubeadm");
    }
    if (!call.isOn(KUBEADM) && call.arguments().size() > 1) {
      throw usage("init accepts one REPO, but got " + call.arguments().size() + " arguments");
    }
    requireEnableFits(call);
  }

  /// Refuses all flags but one, those that fit it, and those that every `init` has.
  static void requireOnly(Invocation call, String flag, Set<String> fitting) {
    for (String given : new TreeSet<>(call.flags().given().keySet())) {
      if (!fitting.contains(given)
          && !Set.of(flag, Configuration.FLAG, WriteOut.flag().name()).contains(given)) {
        throw usage("--" + given + " cannot be used with --" + flag);
      }
    }
  }

  static void requireEnableFits(Invocation call) {
    String usual = Configuration.flag().fallback();
    if (call.isOn(ENABLE) && !file(call).equals(Path.of(usual))) {
      throw usage(
          "--enable starts a service that reads only "
              + usual
              + "\nhint: leave out --enable or -c");
    }
    if (call.isOn(ENABLE) && !ServiceUnit.isSystemdRunning()) {
      throw usage(
          "--enable requires systemd, which does not run here\nhint: leave it out, and start the agent yourself");
    }
  }

  static void requireNamedKit(Invocation call) {
    for (Path kit : call.allPaths(RepositoryFlags.IDENTITY)) {
      if (Files.notExists(kit)) {
        throw new NotFoundException(
            "the recovery kit "
                + CallContext.tellable(kit.toString()).orElse("that --identity names")
                + " is not on this machine; nothing was written",
            "copy the file that init wrote on the first machine to this one, and run this again");
      }
    }
  }

  private static void refuse(Invocation call, Stream<String> flags, String required) {
    Optional<String> given = flags.filter(call::isGiven).findFirst();
    if (given.isPresent()) {
      throw usage("--" + given.get() + " requires " + required);
    }
  }

  static Path file(Invocation call) {
    return call.pathFlag(Configuration.FLAG).toAbsolutePath().normalize();
  }

  /// A file that cannot be read may be a configuration too, as may a link to an unmounted disk.
  static boolean isConfigured(Invocation call) throws IOException {
    if (Files.exists(file(call), LinkOption.NOFOLLOW_LINKS) && !Files.isReadable(file(call))) {
      throw new RefusedException(
          file(call) + " exists, but cannot be read; it was not changed",
          "run this as root, or name another file with -c");
    }
    return Configuration.isFilledIn(call);
  }

  private static Optional<KubeadmFolder> findNamedFolder(Invocation call) {
    return call.arguments().stream()
        .skip(1)
        .map(RawWords::path)
        .map(KubeadmFolder::new)
        .findFirst();
  }

  private static Settings requireSameSetUp(Invocation call) throws IOException {
    Settings settings = Configuration.read(call);
    boolean isSameFolder =
        !call.isOn(KUBEADM)
            || settings
                .kubeadm()
                .map(KubeadmFolder::new)
                .filter(own -> findNamedFolder(call).orElse(own).equals(own))
                .isPresent();
    if (!isSameFolder
        || !call.arguments().stream()
            .limit(1)
            .allMatch(word -> isSamePlace(word, settings.repository()))) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          call.text(Configuration.FLAG)
              + " is already set up"
              + (isSameFolder
                  ? " for another repository"
                      + CallContext.tellable(settings.repository()).map(", "::concat).orElse("")
                  : ", but not for this kubeadm directory")
              + "; it was not changed",
          "name the same place as before. To change the place, see docs/backup/setup.md#start-again; for a second etcd, name another file with -c");
    }
    return KubeadmSettings.requireManifest(settings);
  }

  private static ConfigurationDraft draftFor(Invocation call) throws IOException {
    if (call.arguments().isEmpty()
        || call.arguments().getFirst().isEmpty()
        || Files.isDirectory(RawWords.path(call.arguments().getFirst()).resolve("manifests"))) {
      throw usage(
          "--"
              + (call.isOn(KUBEADM) ? KUBEADM : DISCOVER)
              + " requires a REPO before it\nhint: such as s3://bucket/prefix, or a directory that all machines mount");
    }
    if (call.isOn(KUBEADM)) {
      return ConfigurationDraft.ofKubeadm(
          findNamedFolder(call).orElse(new KubeadmFolder(KubeadmFolder.USUAL)));
    }
    return new Discovery(
            DiscoveryFlags.read(call),
            call.terminal().environment(),
            (subject, fact) ->
                call.terminal()
                    .err()
                    .println("found    %-9s %s".formatted(subject, StoredText.shown(fact))))
        .draft(file(call));
  }

  private static boolean isSamePlace(String word, String configured) {
    return place(word).replaceFirst("/+$", "").equals(configured.replaceFirst("/+$", ""));
  }

  /// A relative path would mean another place beside the configuration.
  static String place(String word) {
    return Locations.isLocation(word) && !word.matches("(?is)file:[^/].*")
        ? word
        : "file:" + RawWords.path(word.replaceFirst("(?i)^file:", "")).toAbsolutePath().normalize();
  }

  static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }

  RecoveryKit.Setup kitSetup() {
    return switch (draft.orElseThrow().recovery()) {
      case BY_COMMANDS -> RecoveryKit.Setup.DISCOVERED;
      case BY_STATIC_PODS -> RecoveryKit.Setup.KUBEADM;
      case BY_OTHER_TOOL -> RecoveryKit.Setup.BACKUP_ONLY;
    };
  }

  /// {@return the keys of an earlier `init`, if its kit is named}
  Optional<WritingKeys> findGivenKeys() throws IOException {
    return call.isGiven(RepositoryFlags.IDENTITY)
        ? Optional.of(RecoveryKit.keysIn(call.allPaths(RepositoryFlags.IDENTITY)))
        : Optional.empty();
  }

  /// {@return the configuration, which is checked before anything is written}
  String text(Repository repository, WritingKeys keys) throws IOException {
    String name = SavedName.choose(repository, draft.orElseThrow().place(), wantedName());
    SavedRecipients.findOther(repository, name).ifPresent(this::warnOfOtherRecipients);
    return text(place(call.arguments().getFirst()), name, variables()) + keys.yaml();
  }

  private void warnOfOtherRecipients(String machine) {
    Finding warning =
        new Finding(
            Code.WRONG_SETTING,
            "the newest full snapshot, by the machine %s, is encrypted to other recipients than this recovery kit names. If the kit is from before a change of keys, this machine encrypts to the old key again, and the new identity cannot open its backups"
                .formatted(StoredText.shown(machine)),
            "put the present public keys into encryption.recipients in %s, and restart the agent if it runs"
                .formatted(file(call)));
    call.terminal().err().println("warning: " + warning.printed());
  }

  private String text(String repository, String cluster, Map<String, String> variables) {
    Optional<String> id =
        call.isGiven(MachineFlag.ID)
            ? Optional.of(Settings.folderName(call.text(MachineFlag.ID), "--machine-id"))
            : Optional.empty();
    return draft
        .orElseThrow()
        .text(new ConfigurationDraft.Destination(repository, cluster, id, variables));
  }

  private String wantedName() {
    return Settings.folderName(
        call.isGiven(RepositoryFlags.CLUSTER)
            ? call.text(RepositoryFlags.CLUSTER)
            : draft.orElseThrow().usualName(),
        "--cluster");
  }

  /// With `--kubeadm` alone, the operator gives the agent its credentials before starting it.
  private Map<String, String> variables() {
    if (!call.isOn(DISCOVER) && !call.isOn(ENABLE)) {
      return Map.of();
    }
    PrintStream err = call.terminal().err();
    Map<String, String> variables =
        StoreVariables.choose(
            place(call.arguments().getFirst()),
            call.terminal().environment(),
            StoreVariables.OF_THE_UNITS,
            text -> err.println("warning: " + text));
    noteVariables(call, variables.keySet());
    return variables;
  }

  /// {@return the section `environment` with this shell's variables for some places, if it has any}
  static String environmentSection(Invocation call, List<String> places) {
    Map<String, String> variables = new TreeMap<>();
    Set<String> warnings = new TreeSet<>();
    for (String place : places) {
      variables.putAll(
          StoreVariables.choose(
              place, call.terminal().environment(), StoreVariables.OF_THE_UNITS, warnings::add));
    }
    warnings.forEach(text -> call.terminal().err().println("warning: " + text));
    noteVariables(call, variables.keySet());
    StringBuilder yaml = new StringBuilder(variables.isEmpty() ? "" : "environment:\n");
    variables.forEach(
        (name, value) ->
            yaml.append(
                ConfigurationDraft.line("  " + name, call.isOn(DryRunFlag.NAME) ? HIDDEN : value)));
    return yaml.toString();
  }

  static void noteVariables(Invocation call, Collection<String> names) {
    if (!names.isEmpty()) {
      call.terminal()
          .err()
          .println("note: the configuration gets this shell's " + String.join(", ", names));
    }
  }

  /// Prints the configuration without its secrets, for `--dry-run`.
  void preview(WriteOut format) {
    Optional<String> text = Optional.empty();
    if (draft.isPresent()) {
      Map<String, String> variables = new HashMap<>(variables());
      variables.replaceAll((_, _) -> HIDDEN);
      text =
          Optional.of(
              text(
                  CallContext.tellable(place(call.arguments().getFirst())).orElse(HIDDEN),
                  wantedName(),
                  variables));
    }
    printPreview(call, format, text);
    call.terminal()
        .err()
        .println(
            "nothing was written, and the repository was not tried; "
                + file(call)
                + (draft.isPresent()
                    ? " would get these settings and the keys for writing"
                    : " is set up, and would stay as it is"));
  }

  static void printPreview(Invocation call, WriteOut format, Optional<String> text) {
    if (format == WriteOut.JSON) {
      Json json = new Json().beginObject().name("configuration").value(file(call).toString());
      json.name("changed").value(false);
      text.ifPresent(yaml -> json.name("text").value(yaml));
      call.terminal().out().println(json.end());
    } else {
      text.ifPresent(call.terminal().out()::print);
    }
  }

  /// {@return the configuration file, ready to be written and published}
  AtomicFile begin() throws IOException {
    Disk disk = LocalDisk.allowingShares();
    disk.createDirectories(file(call).resolveSibling(""));
    return AtomicFile.replacing(disk, file(call));
  }
}
