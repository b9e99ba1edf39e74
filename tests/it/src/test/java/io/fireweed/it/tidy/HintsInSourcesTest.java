package io.fireweed.it.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.PrintedCommand;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.HintCheck;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.it.Checkout;
import io.fireweed.it.hint.MemberHint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands that the texts of the programs advise exist and are given as data, whether or not a
/// test provokes them.
@Tag("rules")
@Tag("gate")
class HintsInSourcesTest {
  private static final Command PROGRAM = Fireweed.program();
  private static final Pattern STRING = Pattern.compile("\"((?:\\\\.|[^\"\\\\\n])*+)\"");
  private static final Pattern NAME = Pattern.compile("(?<=^| |\\./x)fireweed(?= )");

  /// Words after the program's name that are not meant as verbs: formats, and the version.
  private static final Pattern NO_CALL =
      Pattern.compile("fireweed (?:$|\\(|recovery 1|permit 1|version:)");

  /// Flags by which writes may be lost, as a hint advises them. A mistake in their use is no
  /// advice.
  private static final Pattern LOSING =
      Pattern.compile(
          "--(?:directory ignore|without(?!-)|accept-other-history|uncommitted drop)(?! (?:expected|names|leaves no|comes too late))");

  private static final Pattern TELLS_LOSS =
      Pattern.compile("\\b(?:loses?|le(?:aves?|ft) .*out|give up|ends the result)\\b");

  private static final String ARGUMENTS = "\\((?:[^()]|\\((?:[^()]|\\([^()]*+\\))*+\\))*+\\)";

  /// A string that begins with a call or adds flags to one, and is not given as a command.
  private static final Pattern LOOSE_CALL =
      Pattern.compile(
          "(?<!\\.(?:run|runAnywhere|toRun)\\( ?)\"(fireweed [a-z][^\"]*|(?<=\\.and\\( ?\") -[^\"]*)");

  private static final Pattern NODE_COMMAND =
      Pattern.compile("\"([^\"]*: )\"\\) ?\\.(run|runAnywhere)\\( ?\"(fireweed node )");

  /// These assemble a command in several steps, or write it into a file.
  private static final Pattern ASSEMBLING =
      Pattern.compile(
          ".*/(HistoryChoice|InitTerminal|InitVerdict|OldMembers|PlanFile|PutBackVerb|RestoreCommand|RestoredInit|V2MigrateVerb|WaitReasons)\\.java");

  @Test
  void verbsFlagsAndPlaceholdersAreKnownAndLossesTold() {
    List<String> flaws = new ArrayList<>();
    int texts = 0;
    for (Path file : sources()) {
      for (String text : wholeTexts(code(file))) {
        texts += text.contains(": fireweed ") ? 1 : 0;
        flaws(text)
            .forEach(flaw -> flaws.add(ProjectFiles.name(file) + ": " + flaw + " in: " + text));
      }
    }
    assertThat(texts).isPositive();
    assertThat(flaws).isEmpty();
  }

  @Test
  void noCommandIsHiddenInProse() {
    assertThat(sources())
        .filteredOn(file -> !ProjectFiles.name(file).contains("/cli/etcdctl/"))
        .flatMap(file -> hiddenCommands(code(file)))
        .isEmpty();
    assertThat(sources())
        .filteredOn(file -> !ASSEMBLING.matcher(ProjectFiles.name(file)).matches())
        .flatMap(file -> looseCalls(code(file)))
        .isEmpty();
  }

  /// An operator has only the words to know where a command belongs, and so has [StoredAdvice].
  @Test
  void theWordsNameTheMachineThatACommandIsFor() {
    assertThat(sources()).flatMap(file -> misplacedCommands(code(file))).isEmpty();
    assertThat(misplacedCommands("of(\"on each machine: \").run(\"fireweed node recover\")"))
        .isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"see: fireweed points \" + place",
        "\"see:\" + \" fireweed doctor\"",
        "\"next      fireweed doctor\"",
        "\"see fireweed verify REPO for more\"",
        "Advice.of(\"or run fireweed node join.\")",
        "\"as root: sudo fireweed ...\"",
        "command.and(\" --force\")",
        "\"check: etcdctl endpoint status --cluster\"",
        "Advice.of(\"see: \").and(\"fireweed doctor\")"
      })
  void aHiddenCommandIsFound(String code) {
    assertThat(Stream.concat(hiddenCommands(code).stream(), looseCalls(code).stream()))
        .isNotEmpty();
  }

  @Test
  void theManualListsThePlaceholders() {
    String page =
        String.join(
            "\n",
            ProjectFiles.lines(Checkout.root().resolve("docs/reference/exit-codes-and-json.md")));
    assertThat(HintCheck.PLACEHOLDERS).allMatch(word -> page.contains("`" + word + "`"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"see: fireweed pionts REPO\"",
        "Advice.of(\"see: \").run(\"fireweed pionts REPO\")",
        "Advice.of(why).runAnywhere(\"fireweed node join --force\")",
        "Advice.of(\"go on: \").run(\"fireweed node join --directory ignore\").and(\"; wait\")",
        "\"see: fireweed node \" + \"leave\"",
        "\"or run fireweed node join --force there\"",
        "\"see: fireweed verify \" + path(of(\"x\")) + \" --quick\"",
        "\"see: fireweed ls SNAPSHOT\"",
        "\"then: fireweed node stop --timeout 1s\"",
        "\"go on with: fireweed node join --directory ignore\""
      })
  void aMistakeIsFound(String source) {
    assertThat(wholeTexts(source + ";")).flatMap(HintsInSourcesTest::flaws).isNotEmpty();
  }

  private static List<Path> sources() {
    return ProjectFiles.withExtension("java").stream()
        .filter(file -> ProjectFiles.name(file).matches("(?!tests/).*/src/main/.*"))
        .toList();
  }

  /// {@return a source in one line, without comments and text blocks}
  private static String code(Path file) {
    String source = String.join("\n", ProjectFiles.lines(file));
    return source
        .replaceAll("(?s)\"\"\".*?\"\"\"|(?m:^ *//[^\n]*)|'\\\\?\"'", "")
        .replaceAll("\\s*\n\\s*", " ");
  }

  private static List<String> hiddenCommands(String code) {
    return strings(code).stream()
        .filter(text ->
            StoredAdvice.read(text).parts().stream()
                    .skip(1)
                    .anyMatch(Advice.Command.class::isInstance)
                || NAME.matcher(text)
                    .results()
                    .anyMatch(name -> name.start() > 0 && isCall(text, name.start())))
        .toList();
  }

  /// {@return whether the program's name begins a call, and is not just a name in a sentence}
  private static boolean isCall(String text, int start) {
    PrintedCommand command = PrintedCommand.read(PROGRAM, text.substring(start));
    boolean endsClause = !text.startsWith(" ", start + command.end());
    boolean isMoreThanVerb = command.path().size() + command.words().size() > 2;
    boolean hasProse =
        command.arguments().stream().anyMatch(word -> word.matches("(?!cancel|status)[a-z]+"));
    boolean isComparison = text.startsWith("As ", start - 3);
    return text.startsWith("  ", start - 2)
        || (endsClause && isMoreThanVerb && !hasProse && !isComparison);
  }

  private static List<String> looseCalls(String code) {
    return LOOSE_CALL
        .matcher(code)
        .results()
        .map(found -> found.group(1))
        .filter(call -> !NO_CALL.matcher(call).lookingAt())
        .toList();
  }

  private static List<String> misplacedCommands(String code) {
    List<String> misplaced = new ArrayList<>();
    for (Matcher found = NODE_COMMAND.matcher(code); found.find(); ) {
      String call = found.group(3).strip();
      Advice words = Advice.of(found.group(1).replace("\\n", "\n"));
      Advice written = found.group(2).equals("run") ? words.run(call) : words.runAnywhere(call);
      if (!StoredAdvice.read(written.text()).equals(written)) {
        misplaced.add(found.group());
      }
    }
    return misplaced;
  }

  /// {@return the texts of some code, with the words and commands of each [Advice] joined}
  private static List<String> wholeTexts(String code) {
    return strings(
        code.replaceAll("\" ?\\.formatted" + ARGUMENTS + "(?=\\) ?\\.(?:and|run))", "\"")
            .replaceAll("\\) ?\\.(?:and|run|runAnywhere)\\( ?", " + "));
  }

  /// {@return the texts of some code, sums joined, with `./x` for each term that is computed}
  private static List<String> strings(String code) {
    Matcher term =
        Pattern.compile(" \\+ ((?:[\\w. ]++|" + ARGUMENTS + ")++\\+ )?(?=\")").matcher(code);
    Matcher string = STRING.matcher(code);
    List<String> texts = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    int at = 0;
    while (string.find(at)) {
      text.append(string.group(1).replace("\\n", "\n"));
      at = string.end();
      if (term.region(at, code.length()).lookingAt()) {
        text.append(term.group(1) == null ? "" : "./x");
        at = term.end();
      } else {
        texts.add(text.toString());
        text.setLength(0);
      }
    }
    return texts;
  }

  private static List<String> flaws(String text) {
    List<String> flaws = new ArrayList<>();
    if (LOSING.matcher(text).find() && !TELLS_LOSS.matcher(text).find()) {
      flaws.add("no word of what is lost");
    }
    for (Matcher name = NAME.matcher(text); name.find(); ) {
      PrintedCommand command = PrintedCommand.read(PROGRAM, text.substring(name.start()));
      boolean isAdvised =
          name.start() == 0
              || text.startsWith(": ", name.start() - 2)
              || text.startsWith("./x", name.start() - 3);
      if (isAdvised
          && command.path().getLast().body() instanceof Command.Body.Group
          && command.words().isEmpty()
          && !NO_CALL.matcher(text).region(name.start(), text.length()).lookingAt()
          && !text.startsWith("fireweed ./x")) {
        flaws.add("unknown verb");
      }
      if (isAdvised && isUntried(command)) {
        flaws.add("no MemberHint, so no test runs it");
      }
      for (String word : command.words()) {
        if (word.matches("--?[a-z][a-z-]*") && !isFlagOf(command, word)) {
          flaws.add("unknown flag " + word);
        }
        if (word.matches("[A-Z][A-Z_/.]*")
            && !word.equals("REPO")
            && !HintCheck.PLACEHOLDERS.contains(word)) {
          flaws.add("unknown placeholder " + word);
        }
      }
    }
    return flaws;
  }

  private static boolean isUntried(PrintedCommand command) {
    String shape =
        Stream.concat(
                Stream.of(command.verb()),
                command.words().stream()
                    .filter(word -> word.startsWith("--") && !word.equals("--identity")))
            .collect(Collectors.joining(" "));
    return command.verb().matches("backup|save|node (?!status|guard).*")
        && Stream.of(MemberHint.values()).noneMatch(hint -> hint.words().equals(shape));
  }

  private static boolean isFlagOf(PrintedCommand command, String word) {
    return command.path().stream()
        .flatMap(one -> one.flags().stream())
        .anyMatch(flag -> word.equals("--" + flag.name()) || word.equals("-" + flag.shorthand()));
  }
}
