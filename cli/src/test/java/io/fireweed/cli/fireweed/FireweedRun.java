package io.fireweed.cli.fireweed;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Terminal;
import io.fireweed.fixtures.HintCheck;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.fault.Code;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// One call of `fireweed` inside this process: its exit code and what it printed.
record FireweedRun(int exitCode, String out, String err) {
  private static final Command PROGRAM = Fireweed.program();
  private static final Command FRAME = PROGRAM.withActions(_ -> _ -> ExitCode.DONE);
  private static final HintCheck HINTS = newHintCheck();

  /// Runs it, and tries the commands that it prints.
  static FireweedRun of(Object... words) {
    return with(Map.of(), words);
  }

  /// The same with environment variables.
  static FireweedRun with(Map<String, String> environment, Object... words) {
    List<String> texts = Stream.of(words).map(Object::toString).toList();
    ProgramRun run = run(PROGRAM, texts, environment);
    HINTS.check(String.join(" ", texts), run.out() + "\n" + run.err(), environment);
    return new FireweedRun(run.exitCode(), run.out(), run.err());
  }

  /// The same with a text on standard input.
  static FireweedRun piping(String input, Object... words) {
    List<String> texts = Stream.of(words).map(Object::toString).toList();
    ProgramRun run = run(PROGRAM, texts, Map.of(), input);
    return new FireweedRun(run.exitCode(), run.out(), run.err());
  }

  static HintCheck newHintCheck() {
    return new HintCheck(
        (words, environment) -> run(FRAME, words, environment),
        (words, environment) -> run(PROGRAM, words, environment));
  }

  private static ProgramRun run(
      Command program, List<String> words, Map<String, String> environment) {
    return run(program, words, environment, "");
  }

  private static ProgramRun run(
      Command program, List<String> words, Map<String, String> environment, String input) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            new PrintStream(out, false, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            environment);
    int exitCode =
        new CommandLine(program, Dialect.FIREWEED, terminal).run(words.toArray(String[]::new));
    return new ProgramRun(
        words,
        exitCode,
        out.toString(StandardCharsets.UTF_8),
        err.toString(StandardCharsets.UTF_8));
  }

  List<String> lines() {
    return out.lines().toList();
  }

  /// {@return this call, which must have ended with that code and without a stack trace}
  FireweedRun requireExit(int expected) {
    if (exitCode != expected || err.contains("\tat ") || err.contains("defect")) {
      throw new AssertionError("expected exit code " + expected + ": " + this);
    }
    return this;
  }

  /// {@return this call, which must also have printed that cause on either stream}
  FireweedRun requireExit(int expected, Code code) {
    if (!(out + err).contains(code.tag())) {
      throw new AssertionError("expected " + code.tag() + ": " + this);
    }
    return requireExit(expected);
  }
}
