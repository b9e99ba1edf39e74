package io.fireweed.cli.fireweed;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.RewordingStream;
import io.fireweed.cli.command.Terminal;
import io.fireweed.format.fault.Fault;
import io.fireweed.recovery.point.BadRequestException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Runs a verb so that the commands which it advises can be typed as they are printed.
///
/// Libraries and verbs write `fireweed points REPO`; [Advice] makes that whole on its way out.
record Hints(Action verb) implements Action {
  /// These print no keys or values. Of every other verb, results and errors stay as they are.
  private static final Set<String> WITHOUT_DATA =
      Set.of("backup", "doctor", "expire", "node", "points", "recover", "save", "verify");

  @Override
  public ExitCode run(Invocation call) {
    Terminal terminal = advising(call);
    try {
      return verb.run(
          new Invocation(call.path(), call.arguments(), call.afterDash(), call.flags(), terminal));
    } catch (Fault | CommandFailure | IOException | UncheckedIOException failure) {
      return Failures.tell(failure, Dialect.FIREWEED, terminal);
    } catch (BadRequestException mistake) {
      return Failures.tell(
          new CommandFailure(ExitCode.USAGE, String.valueOf(mistake.getMessage())),
          Dialect.FIREWEED,
          terminal);
    }
  }

  /// {@return where a call that goes through several clusters tells what concerns one of them}
  static Terminal about(String cluster, Invocation call) {
    Map<String, String> given = new HashMap<>(call.flags().given());
    given.put(RepositoryFlags.CLUSTER, cluster);
    return advising(
        new Invocation(
            call.path(),
            call.arguments(),
            call.afterDash(),
            new Invocation.FlagValues(call.flags().known(), given),
            call.terminal()));
  }

  private static Terminal advising(Invocation call) {
    Terminal plain = call.terminal();
    boolean showsData = !WITHOUT_DATA.contains(call.path().get(1).name());
    Advice advice =
        new Advice(new CallFacts(call), showsData ? Advice.Lines.REMARKS : Advice.Lines.ALL);
    return new Terminal(
        plain.in(),
        showsData ? plain.out() : new RewordingStream(plain.out(), advice),
        new RewordingStream(plain.err(), advice),
        plain.interactive(),
        plain.environment());
  }
}
