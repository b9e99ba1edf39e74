package io.fireweed.cli.fireweed.flags;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The flag `--config`, and the file that it names.
public final class Configuration {
  public static final String FLAG = "config";

  public static final String SECOND = "second-repository";

  /// The flag with which `init` writes a configuration that watches snapshots.
  public static final String WATCH = "watch";

  /// The commands that never write to a watched folder, which stands in place of the repository.
  private static final Set<String> READING_VERBS =
      Set.of(
          "run",
          "status",
          "accept",
          "points",
          "verify",
          "drill",
          "ls",
          "get",
          "log",
          "diff",
          "put-back",
          "serve",
          "restore",
          "extract");

  /// One way to read the file.
  public interface Reading<T> {
    T of(Path file, Map<String, String> environment) throws IOException;
  }

  private Configuration() {}

  public static Flag flag() {
    return Flag.string(FLAG, "/etc/fireweed/fireweed.yaml", "the configuration `file`")
        .orShort("c");
  }

  /// {@return what the file says; a mistake in it counts as wrong usage}
  public static Settings read(Invocation call) throws IOException {
    Settings settings =
        OwnCluster.actsOnMember(call)
            ? read(call, KubeadmSettings::readOwn)
            : read(call, KubeadmSettings::read);
    if (settings.agent().watch().isPresent() && !onlyReads(call)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          call.text(FLAG)
              + " watches the snapshots of another tool, and cannot be used for this command\nhint: name another configuration with -c; to back up on this machine instead, stop the agent and move that file away");
    }
    return !call.isGiven(SECOND) || !call.isOn(SECOND)
        ? settings
        : settings
            .findSwapped()
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.USAGE,
                    "--%s requires two places under repositories:, but %s has only one"
                        .formatted(SECOND, call.text(FLAG))));
  }

  private static boolean onlyReads(Invocation call) {
    String verb = call.path().get(1).name();
    return READING_VERBS.contains(verb) || (verb.equals("init") && call.isGiven(WATCH));
  }

  /// {@return the same for a command that needs this machine's member, if manifests tell of that}
  public static Settings readWithManifest(Invocation call) throws IOException {
    return KubeadmSettings.requireManifest(read(call));
  }

  public static Flag secondFlag() {
    return Flag.onOff(SECOND, "use the second of the configuration's repositories");
  }

  public static <T> T read(Invocation call, Reading<T> reading) throws IOException {
    Path file = call.pathFlag(FLAG);
    if (Files.notExists(file)) {
      throw new NotFoundException(
          file + ": the configuration file does not exist",
          needsKitHint(call)
              ? Advice.of(
                      "name another with -c FILE. On a reinstalled machine, begin with the recovery kit: ")
                  .run("fireweed doctor --identity KIT")
              : Advice.of("name another with -c FILE"));
    }
    try {
      return reading.of(file, call.terminal().environment());
    } catch (RefusedException e) {
      throw usage(e);
    }
  }

  private static boolean needsKitHint(Invocation call) {
    List<String> verbs = call.path().stream().map(Command::name).toList();
    return verbs.contains("node")
        || (verbs.contains("doctor") && !call.isGiven(RepositoryFlags.IDENTITY));
  }

  public static boolean isFilledIn(Invocation call) throws IOException {
    return SettingsFile.isFilledIn(call.pathFlag(FLAG));
  }

  /// {@return whether the file only watches the snapshots of another tool} A mistake in it is
  /// reported by the command that reads it.
  public static boolean isOfWatcher(Invocation call) throws IOException {
    try {
      return isFilledIn(call) && read(call, KubeadmSettings::read).agent().watch().isPresent();
    } catch (CommandFailure | Fault | AccessDeniedException unread) {
      return false;
    }
  }

  public static CommandFailure usage(RefusedException mistake) {
    return new CommandFailure(
        ExitCode.USAGE,
        mistake
            .statement()
            .and(mistake.hint().map(hint -> Advice.of("\nhint: ").and(hint)).orElse(Advice.NONE)));
  }
}
