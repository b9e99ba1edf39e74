package io.fireweed.cli.fireweed.hint;

import io.fireweed.cli.command.PrintedCommand;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.format.fault.Advice.Machine;
import io.fireweed.format.text.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A command of a hint, with the repository and the flags of the call that prints it.
record NextCommand(PrintedCommand printed, CallContext facts, Machine machine) {
  static final String REPO = "REPO";
  private static final String HISTORY = "history";
  private static final String FROM = "from";

  String text() {
    if (printed.arguments().equals(List.of("..."))) {
      return facts.findRepetition().orElse("fireweed ...");
    }
    List<String> words = new ArrayList<>(List.of("fireweed", printed.verb()));
    for (String word : printed.words()) {
      boolean isConfiguration = words.getLast().equals("-c") && word.equals("FILE");
      boolean isCopy = words.getLast().equals("--" + FROM) && word.equals("DIR");
      words.add(
          isConfiguration
              ? facts.findConfiguration().map(ShellWord::of).orElse("CONFIGURATION")
              : isCopy
                  ? facts.findCopy().map(ShellWord::of).orElse(word)
                  : withRepository(word, facts));
    }
    if (printed.verb().equals("recover") && printed.arguments().equals(List.of("status"))) {
      // A call that reads a copy cannot reach the configured repository.
      facts.findCopy().ifPresent(_ -> words.add(withRepository(REPO, facts)));
    }
    words.addAll(inherited());
    if (needsKit()) {
      words.add("--identity KIT");
    }
    if (facts.findGiven(Configuration.SECOND).isPresent()
        && printed.takes(Configuration.SECOND)
        && !printed.has(Configuration.SECOND)
        && printed.arguments().stream().noneMatch(NextCommand::isRepository)) {
      words.add("--" + Configuration.SECOND);
    }
    return String.join(" ", words);
  }

  /// {@return a word with the real repository, if it is `REPO` or `REPO@MOMENT`}
  static String withRepository(String word, CallContext facts) {
    return isRepository(word)
        ? facts
            .findRepository()
            .map(place -> ShellWord.of(place + word.substring(REPO.length())))
            .orElse(word)
        : word;
  }

  private static boolean isRepository(String word) {
    return word.equals(REPO) || word.startsWith(REPO + "@");
  }

  private List<String> inherited() {
    if (isAboutDirectory()) {
      return List.of();
    }
    Stream<String> common =
        Stream.of(
            Configuration.FLAG,
            RepositoryFlags.IDENTITY,
            RepositoryFlags.CLUSTER,
            MachineFlag.ID,
            FROM,
            HISTORY);
    return Stream.concat(rules(), common)
        .filter(flag -> printed.takes(flag) && !printed.has(flag))
        .flatMap(flag -> values(flag).map(value -> spelling(flag) + " " + ShellWord.of(value)))
        .toList();
  }

  /// {@return the flags that say what this call of `expire` keeps, which it cannot do without}
  private Stream<String> rules() {
    return facts.call().flags().given().keySet().stream()
        .filter(flag -> flag.startsWith("keep-"))
        .sorted();
  }

  private static String spelling(String flag) {
    return flag.equals(Configuration.FLAG) ? "-c" : "--" + flag;
  }

  private Stream<String> values(String flag) {
    return flag.equals(RepositoryFlags.IDENTITY)
        ? facts.identities().stream()
        : findValue(flag).stream();
  }

  private Optional<String> findValue(String flag) {
    return switch (flag) {
      case Configuration.FLAG -> facts.findGiven(flag).filter(_ -> !isOfNewRepository());
      case MachineFlag.ID -> facts.findGiven(flag).filter(_ -> machine == Machine.THIS);
      case FROM ->
          facts
              .findCopy()
              .filter(_ -> machine == Machine.THIS && printed.verb().startsWith("node "))
              // Nobody founds a cluster from a copy.
              .filter(_ -> !printed.verb().equals("node restore"));
      case HISTORY -> facts.findGiven(flag).filter(_ -> choosesPoint());
      default -> facts.findGiven(flag);
    };
  }

  /// The guard and the agent run without the recovery kit, but a recovery that they advise needs
  /// it.
  private boolean needsKit() {
    if (!printed.takes(RepositoryFlags.IDENTITY) || printed.has(RepositoryFlags.IDENTITY)) {
      return false;
    }
    return facts.hasPipedIdentity() ? !isAboutDirectory() : readsBackups() && facts.lacksIdentity();
  }

  private boolean readsBackups() {
    return printed.verb().matches("changes|node (recover|restore|join)")
        || (printed.verb().equals("recover") && printed.has("members"));
  }

  private boolean isAboutDirectory() {
    return printed.verb().equals("doctor") && !printed.arguments().isEmpty();
  }

  /// The keys of the configuration belong to the old one.
  private boolean isOfNewRepository() {
    return printed.arguments().contains("NEW_REPO");
  }

  /// To `expire`, `--history` says what to remove; to `recover`, that a new plan is wanted.
  private boolean choosesPoint() {
    return !facts.call().path().getLast().name().equals("expire")
        && switch (printed.verb()) {
          case "expire" -> false;
          case "recover" ->
              Stream.of("members", "at", "founder", DryRunFlag.NAME).anyMatch(printed::has);
          case "node recover", "node restore", "node join" -> true;
          default -> printed.arguments().stream().anyMatch(word -> word.contains("@"));
        };
  }
}
