package io.fireweed.cli.fireweed.flags;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.PipedInputs;
import io.fireweed.cli.command.Terminal;
import io.fireweed.format.text.RawWords;
import io.fireweed.restore.repository.KitText;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The recovery kits that a call names with `--identity` or its variable: files, standard input, or
/// a pipe from a password manager.
public final class Kits {
  private Kits() {}

  /// {@return the names of the flag, or else that of the variable}
  public static List<String> names(Invocation call, Map<String, String> environment) {
    List<String> names =
        call.isGiven(RepositoryFlags.IDENTITY)
            ? call.all(RepositoryFlags.IDENTITY)
            : List.of(environment.getOrDefault(RepositoryFlags.IDENTITY_VARIABLE, ""));
    return names.stream().filter(name -> !name.isEmpty()).toList();
  }

  public static List<KitText> read(Invocation call, List<String> names) throws IOException {
    List<KitText> kits = new ArrayList<>();
    for (String name : names) {
      kits.add(readOne(call.terminal(), name));
    }
    return kits;
  }

  /// {@return the repository that the last kit with a location names} A file that does not exist is
  /// ignored, because the variable may name an optional Secret.
  public static Optional<String> findRepository(Invocation call) throws IOException {
    for (String name : names(call, call.terminal().environment()).reversed()) {
      List<String> locations =
          PipedInputs.isPipe(name) || Files.isRegularFile(RawWords.path(name))
              ? RecoveryKit.locationsIn(readOne(call.terminal(), name))
              : List.of();
      if (!locations.isEmpty()) {
        return locations.stream().skip(call.isOn(Configuration.SECOND) ? 1 : 0).findFirst();
      }
    }
    return Optional.empty();
  }

  /// Refuses a pipe for a command that writes the path of the kit into the configuration.
  public static void requireFiles(List<String> names, String flag) {
    if (names.stream().anyMatch(PipedInputs::isPipe)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "with --%s, --identity cannot be a pipe, because the agent reads the recovery kit for each drill\nhint: put the kit into a file that only root can read, and name that file"
              .formatted(flag));
    }
  }

  public static KitText readOne(Terminal terminal, String name) throws IOException {
    if (name.toUpperCase(Locale.ROOT).contains("AGE-SECRET-KEY-1")) {
      throw new CommandFailure(
          ExitCode.USAGE, "--identity takes the name of a file, not the key itself");
    }
    if (!PipedInputs.isPipe(name)) {
      return KitText.read(RawWords.path(name));
    }
    return KitText.of(
        name.equals(PipedInputs.STANDARD_INPUT) ? "standard input" : name,
        terminal.pipes().read(name, terminal.in(), KitText.MAX_BYTES));
  }
}
