package io.fireweed.cli.fireweed.setup;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.doctor.ReadinessVerb;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.CallContext;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.fireweed.node.NodeVerbs;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.kit.RecoveryKit;
import io.fireweed.format.fault.Code;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.doctor.Readiness;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The end of `fireweed init --discover`: the checks of `doctor`, and the command for the other
/// machines.
record InitCheck(Invocation call, Settings settings, String cluster) {
  /// @param made the secret key, if this call has made it
  /// @param hasChanged whether this call has written the configuration or started the agent
  ExitCode run(Optional<String> made, long revision, boolean hasChanged) throws IOException {
    PrintStream err = call.terminal().err();
    Json json =
        new Json().beginObject().name("configuration").value(MachineInit.file(call).toString());
    json.name("changed")
        .value(hasChanged)
        .name("cluster")
        .value(cluster)
        .name("revision")
        .value(revision);
    Optional<String> identity = made.isPresent() ? made : findIdentityInKit();
    List<Readiness.Item> items = settings.member().isPresent() ? examine(identity) : List.of();
    boolean isWaiting = isWaiting(items, !call.isGiven(RepositoryFlags.IDENTITY));
    Invocation hinting =
        identity.isPresent() ? call : Hints.with(Map.of(RepositoryFlags.IDENTITY, ""), call);
    List<Readiness.Item> shown = items.stream().map(item -> withWholeHint(item, hinting)).toList();
    if (items.isEmpty()) {
      json.name("verdict").value("backup-only").name("checks").beginArray().end();
      err.println(
          "verdict  ready for backups, undo and extract; node recover would need member.name, member.start and member.stop");
    } else if (isWaiting) {
      ReadinessVerb.addChecks(json.name("verdict").value("waiting"), items);
      ReadinessVerb.printChecks(shown, err);
      err.println(
          "verdict  waiting: this machine is set up, but a second one must show that it reaches the same repository");
    } else {
      ReadinessVerb.addTo(json, items);
      ReadinessVerb.print(shown, err);
    }
    if (items.isEmpty() || items.stream().anyMatch(InitCheck::awaitsOthers)) {
      err.println(
          "next: copy the recovery kit to each other member's machine, and run there: "
              + commandForOthers());
    }
    if (WriteOut.isJson(call)) {
      call.terminal().out().println(json.name("others").value(commandForOthers()).end());
    }
    return isWaiting || ReadinessVerb.isReady(items) ? ExitCode.DONE : ExitCode.DAMAGED;
  }

  /// {@return whether the only failure is one that the first machine cannot avoid} It may export
  /// its own disk to the others. A later machine should have found the backups of the first there.
  static boolean isWaiting(List<Readiness.Item> items, boolean isFirstMachine) {
    List<Readiness.Item> failed =
        items.stream().filter(item -> item.state() == Readiness.State.FAILED).toList();
    return isFirstMachine
        && !failed.isEmpty()
        && failed.stream()
            .allMatch(item -> item.code().equals(Optional.of(Code.REPOSITORY_NOT_SHARED)));
  }

  /// A file of `--identity` may hold only the keys for writing.
  private Optional<String> findIdentityInKit() throws IOException {
    List<String> identities = new ArrayList<>();
    for (Path kit : kitFiles()) {
      RecoveryKit.findIdentitiesIn(kit).ifPresent(identities::add);
    }
    return identities.stream().reduce((one, other) -> one + "\n" + other);
  }

  private List<Readiness.Item> examine(Optional<String> identity) throws IOException {
    Keys keys =
        identity
            .map(text -> settings.keys().withSecrets(text, "the recovery kit"))
            .orElse(settings.keys());
    try (OpenRepository access =
        new OpenRepository(
            new Repository(Stores.open(settings.repository(), settings.environment()), keys),
            Optional.of(cluster))) {
      return ReadinessVerb.examine(
          Hints.about(settings, cluster, settings.repository(), call),
          settings,
          NodeVerbs.machine(call, settings),
          access,
          Optional.empty());
    }
  }

  /// A pipe is left out, because it cannot be read again.
  private List<Path> kitFiles() {
    String flag =
        call.isGiven(RepositoryFlags.IDENTITY) ? RepositoryFlags.IDENTITY : InitVerb.OUTPUT;
    return call.allPaths(flag).stream().filter(Files::isRegularFile).toList();
  }

  /// {@return whether a check can pass only when the other machines have been set up}
  private static boolean awaitsOthers(Readiness.Item item) {
    return item.part() == Readiness.Part.MACHINES
        && item.code().equals(Optional.of(Code.BACKUP_BEHIND));
  }

  private static Readiness.Item withWholeHint(Readiness.Item item, Invocation call) {
    String label = "  hint: ";
    return new Readiness.Item(
        item.part(),
        item.state(),
        item.code(),
        item.message(),
        awaitsOthers(item)
            ? Optional.of(
                "set up the other machines with the command below; they must reach this same repository")
            : item.next().map(next -> Hints.filled(call, label + next).substring(label.length())));
  }

  private String commandForOthers() {
    List<String> words = new ArrayList<>(List.of("fireweed init"));
    words.add(CallContext.tellable(settings.repository()).map(ShellWord::of).orElse("REPO"));
    Stream.of(MachineInit.DISCOVER, MachineInit.GUARD, MachineInit.ENABLE)
        .filter(call::isOn)
        .forEach(flag -> words.add("--" + flag));
    Stream.concat(Stream.of(Configuration.FLAG), DiscoveryFlags.FOR_ALL_MACHINES.stream())
        .filter(call::isGiven)
        .forEach(flag -> words.add("--" + flag + " " + ShellWord.of(call.text(flag))));
    List<Path> kits = kitFiles().isEmpty() ? List.of(Path.of(InitVerb.USUAL_KIT)) : kitFiles();
    kits.stream()
        .map(Path::getFileName)
        .forEach(kit -> words.add("--identity " + ShellWord.of(kit)));
    return String.join(" ", words);
  }
}
