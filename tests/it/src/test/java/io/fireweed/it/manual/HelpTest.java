package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Guidance;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The groups and examples in the help of `fireweed`.
@Tag("manual")
@Tag("gate")
class HelpTest {
  private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");

  /// Parses a command line as `fireweed` does, and then does nothing.
  private static final Command PARSER =
      Fireweed.program()
          .withActions(_ ->
              call -> {
                call.terminal().out().print("accepted");
                return ExitCode.DONE;
              });

  @Test
  void theHelpStartsWithExamplesAndListsEachCommandUnderOneTask() {
    assertThat(Samples.printed(PARSER, "--help"))
        .containsSubsequence(
            "Examples:", "fireweed status", "Set up:\n  init ", "Undo:", "Repair:");
    assertThat(PARSER.guidance().topics())
        .flatMap(Guidance.Topic::names)
        .containsExactlyInAnyOrderElementsOf(children(PARSER).stream().map(Command::name).toList());
  }

  @Test
  void everyCommandShowsExamplesWithValidFlagsAndArguments() {
    requireExamples(PARSER, PARSER.name());
  }

  @ParameterizedTest
  @CsvSource({"rollback, recover", "snapshot, save"})
  void aWordThatPeopleTypeAnswersWithCommandsThatExist(String word, String command) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(said, true, StandardCharsets.UTF_8);

    assertThat(
            new CommandLine(PARSER, Dialect.FIREWEED, new Terminal(err, err, false, Map.of()))
                .run(word, "--since", "2h"))
        .isEqualTo(2);

    assertThat(
            said.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("  fireweed ")))
        .anyMatch(line -> line.startsWith("  fireweed " + command + " "))
        .allSatisfy(line -> assertThat(run(line)).isEqualTo("accepted"))
        .as("a point without a repository needs -c")
        .allMatch(line -> !line.matches(".* '?@.*") || line.contains(" -c "));
  }

  private static void requireExamples(Command command, String call) {
    assertThat(command.guidance().examples()).as("examples of %s", call).isNotEmpty();
    for (Guidance.Example example : command.guidance().examples()) {
      assertThat(run(call + " --help")).contains(example.task(), example.line());
      assertThat(run(example.line())).as(example.line()).isEqualTo("accepted");
    }
    children(command).forEach(child -> requireExamples(child, call + " " + child.name()));
  }

  private static String run(String line) {
    Stream<String> words = WORD.matcher(line).results().map(word -> word.group().replace("'", ""));
    return Samples.printed(
        PARSER, words.skip(1).filter(word -> !word.startsWith(">")).toArray(String[]::new));
  }

  private static List<Command> children(Command command) {
    return command.body() instanceof Command.Body.Group group ? group.children() : List.of();
  }
}
