package io.fireweed.cli.fireweed.hint;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.FlagKind;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.PipedInputs;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.RunsIn;
import io.fireweed.restore.point.BadRequestException;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.undo.changes.CommandWords;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The arguments of this call that a suggested command needs too. Possible secrets are left out.
public record CallContext(Invocation call) {
  private static final Pattern SECRET =
      Pattern.compile(
          "age-secret-key-1|://[^/]*@|^rclone:(:|[^:]*[,=])"
              + "|[?&](sig|sas|[^=&]*(secret|token|passw|key)[^=&]*)=");

  /// {@return the value of a flag, if it was given}
  Optional<String> findGiven(String flag) {
    return call.isGiven(flag) ? tellable(call.text(flag)) : Optional.empty();
  }

  /// {@return the copy that a machine reads where the store is out of reach}
  Optional<String> findCopy() {
    return findGiven("from").filter(_ -> call.path().get(1).name().equals("node"));
  }

  /// {@return the files with secret keys, in the order given, without pipes}
  ///
  /// A service has its variables from a file, and the operator's shell has not.
  public List<String> identities() {
    return Kits.names(call, call.terminal().environment()).stream()
        .flatMap(file -> tellable(file).stream())
        .filter(file -> !PipedInputs.isPipe(file))
        .filter(
            file -> call.isGiven(RepositoryFlags.IDENTITY) || !(isInPod() || isMissingSecret(file)))
        .toList();
  }

  /// {@return whether a recovery kit came from a pipe, which no other command can name again}
  public boolean hasPipedIdentity() {
    return Kits.names(call, call.terminal().environment()).stream().anyMatch(PipedInputs::isPipe);
  }

  /// {@return the name of a recovery kit as a word of a command; `KIT` for a pipe}
  public static String kitWord(String name) {
    return PipedInputs.isPipe(name) ? CommandWords.KIT : ShellWord.of(name);
  }

  /// The pod of an agent names an optional Secret too, which exists only while backups are read.
  private boolean isMissingSecret(String file) {
    return RunsIn.of(call.terminal().environment()) == RunsIn.POD
        && !Files.exists(RawWords.path(file));
  }

  /// Every command in a pod has the variable that names the recovery kit, and needs no flag for it.
  private boolean isInPod() {
    return findSettings().filter(Settings::isOfPod).isPresent();
  }

  /// {@return whether the configuration encrypts the backups, and the call has no key to read them}
  boolean lacksIdentity() {
    return identities().isEmpty()
        && !isInPod()
        && findSettings()
            .filter(settings -> settings.keys().hasRecipient() && !settings.keys().hasIdentity())
            .isPresent();
  }

  /// {@return the file that was named, or the usual one if it is about this repository}
  Optional<String> findConfiguration() {
    return findGiven(Configuration.FLAG)
        .or(() ->
            findSettings()
                .filter(settings -> findRepository().equals(Optional.of(settings.repository())))
                .map(_ -> call.text(Configuration.FLAG)));
  }

  /// {@return the repository that the call works on; nothing if it has none, or two}
  Optional<String> findRepository() {
    List<String> named = findCopy().map(List::of).orElseGet(this::namedRepositories);
    return named.isEmpty()
        ? findSettings().map(Settings::repository).flatMap(CallContext::tellable)
        : tellable(named.getFirst()).filter(_ -> named.size() == 1);
  }

  private List<String> namedRepositories() {
    List<String> words = call.arguments();
    return switch (call.path().getLast().name()) {
      case "init", "points", "expire", "status" -> words.stream().limit(1).toList();
      case "recover" ->
          words.stream()
              .dropWhile(List.of("status", "cancel", "stay-smaller")::contains)
              .limit(1)
              .toList();
      case "diff" -> Stream.of(0, 1).flatMap(at -> findPlace(at).stream()).distinct().toList();
      case "import" -> List.of(findPlace(0).orElse(words.getLast()));
      default -> words.isEmpty() ? List.of() : findPlace(0).stream().toList();
    };
  }

  private Optional<String> findPlace(int argument) {
    String word = call.arguments().get(argument);
    try {
      return !word.matches(".*@[^/]*") && OpenRepository.isRepository(word)
          ? Optional.of(word)
          : PointFlags.findInRepository(call, argument)
              .flatMap(name -> name.location().or(() -> findSettings().map(Settings::repository)));
    } catch (IOException | Fault | BadRequestException noPlace) {
      return Optional.empty();
    }
  }

  /// A pipe cannot be read a second time.
  private Optional<Settings> findSettings() {
    try {
      return call.flags().known().containsKey(Configuration.FLAG)
              && Files.isRegularFile(call.pathFlag(Configuration.FLAG))
          ? Optional.of(Configuration.read(call))
          : Optional.empty();
    } catch (IOException | Fault | CommandFailure unusable) {
      return Optional.empty();
    }
  }

  /// {@return everything that was typed beside the names of verb and flags}
  List<String> typed() {
    return Stream.concat(call.arguments().stream(), call.flags().given().values().stream())
        .toList();
  }

  /// {@return this very call, to be typed again}
  Optional<String> findRepetition() {
    if (call.isGiven("user") || typed().stream().anyMatch(CallContext::maybeSecret)) {
      return Optional.empty();
    }
    List<String> flags = new ArrayList<>();
    for (String name : new TreeSet<>(call.flags().given().keySet())) {
      Flag flag = call.flags().known().get(name);
      boolean isSwitch = flag != null && flag.kind() == FlagKind.SWITCH;
      call.all(name)
          .forEach(value ->
              flags.add(
                  "--"
                      + name
                      + (isSwitch ? "=" : " ")
                      + (name.equals(RepositoryFlags.IDENTITY)
                          ? kitWord(value)
                          : ShellWord.of(value))));
    }
    List<String> words = new ArrayList<>();
    call.path().forEach(command -> words.add(command.name()));
    words.addAll(flags);
    if (call.afterDash() > 0) {
      words.add("--");
    }
    call.arguments().forEach(argument -> words.add(ShellWord.of(argument)));
    return Optional.of(String.join(" ", words));
  }

  /// {@return the text, unless it is empty or may hold a secret}
  public static Optional<String> tellable(String text) {
    return text.isEmpty() || maybeSecret(text) ? Optional.empty() : Optional.of(text);
  }

  private static boolean maybeSecret(String text) {
    return SECRET.matcher(text.toLowerCase(Locale.ROOT)).find();
  }
}
