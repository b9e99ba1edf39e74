package io.fireweed.it.hint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.HintCheck;
import io.fireweed.fixtures.ProgramRun;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;

/// The one [HintCheck] of this module's tests.
public final class TriedHints {
  private static final HintCheck CHECK =
      new HintCheck(
          inside(Fireweed.program().withActions(_ -> _ -> ExitCode.DONE)),
          inside(Fireweed.program()));

  private TriedHints() {}

  /// Fails unless each command that a call has printed can be typed as it is.
  public static void check(String call, String printed, Map<String, String> environment) {
    CHECK.check(call, printed, environment);
  }

  private static HintCheck.Program inside(Command program) {
    return (words, environment) -> {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      Terminal terminal =
          new Terminal(
              new PrintStream(out, true, UTF_8),
              new PrintStream(err, true, UTF_8),
              false,
              environment);
      int exitCode =
          new CommandLine(program, Dialect.FIREWEED, terminal).run(words.toArray(String[]::new));
      return new ProgramRun(words, exitCode, out.toString(UTF_8), err.toString(UTF_8));
    };
  }
}
