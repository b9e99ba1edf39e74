package io.fireweed.cli.fireweed.hint;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.AdviceStream;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.OwnCluster;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.print.FindingJson;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Json;
import io.fireweed.restore.point.BadRequestException;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Runs a verb so that the commands which it advises can be typed as they are printed.
///
/// Libraries and verbs put `fireweed points REPO` into an [Advice], and [AdvicePrinter] completes
/// that command when the advice is printed.
public record Hints(Action verb) implements Action {
  /// These print no keys or values. Of every other verb, the results stay as they are.
  private static final Set<String> WITHOUT_DATA =
      Set.of(
          "backup", "doctor", "expire", "import", "node", "pin", "points", "recover", "save",
          "verify");

  @Override
  public ExitCode run(Invocation typed) {
    Invocation call =
        OwnCluster.findImplied(typed)
            .map(own -> with(Map.of(RepositoryFlags.CLUSTER, own), typed))
            .orElse(typed);
    Terminal terminal = advising(call);
    try {
      return verb.run(
          new Invocation(call.path(), call.arguments(), call.afterDash(), call.flags(), terminal));
    } catch (Fault | CommandFailure | IOException | UncheckedIOException failure) {
      ExitCode exitCode = Failures.tell(failure, Dialect.FIREWEED, terminal);
      if (failure instanceof Fault fault && fault.code().isPresent() && WriteOut.isJson(call)) {
        Finding finding = Finding.of(fault, fault.code().get(), "");
        call.terminal()
            .err()
            .println(FindingJson.add(new Json().beginObject().name("error"), finding).end());
      }
      return exitCode;
    } catch (BadRequestException mistake) {
      return Failures.tell(
          new CommandFailure(ExitCode.USAGE, String.valueOf(mistake.getMessage())),
          Dialect.FIREWEED,
          terminal);
    }
  }

  /// {@return where a call that goes through several clusters tells what concerns one of them}
  public static Terminal about(String cluster, Invocation call) {
    return advising(with(Map.of(RepositoryFlags.CLUSTER, cluster), call));
  }

  /// {@return a text whose hints are whole for one of the configured clusters and repositories}
  public static String about(
      Settings settings, String cluster, String location, Invocation call, Advice text) {
    return filled(about(settings, cluster, location, call), text);
  }

  /// {@return the call as if it had named one of the configured clusters and repositories}
  public static Invocation about(
      Settings settings, String cluster, String location, Invocation call) {
    Map<String, String> flags = new HashMap<>();
    if (settings.configured().areSeveral()) {
      flags.put(RepositoryFlags.CLUSTER, cluster);
    }
    if (settings.second().equals(Optional.of(location))) {
      flags.put(Configuration.SECOND, "true");
    }
    return with(flags, call);
  }

  /// {@return a text whose hints are whole, for a verb that prints its results as they are}
  public static String filled(Invocation call, Advice text) {
    return AdvicePrinter.print(text, new CallContext(call));
  }

  /// {@return the call as if it had been given more flags}
  public static Invocation with(Map<String, String> more, Invocation call) {
    Map<String, String> given = new HashMap<>(call.flags().given());
    given.putAll(more);
    Map<String, Flag> known = new HashMap<>(call.flags().known());
    known.putIfAbsent(Configuration.SECOND, Configuration.secondFlag());
    if (more.containsKey(RepositoryFlags.CLUSTER)) {
      known.putIfAbsent(RepositoryFlags.CLUSTER, RepositoryFlags.clusterFlag());
    }
    return new Invocation(
        call.path(),
        call.arguments(),
        call.afterDash(),
        new Invocation.FlagValues(known, given),
        call.terminal());
  }

  /// {@return the terminal of a call, on which hints become whole}
  public static Terminal advising(Invocation call) {
    Terminal plain = call.terminal();
    boolean showsData = !WITHOUT_DATA.contains(call.path().get(1).name());
    Function<Advice, String> advice = text -> filled(call, text);
    return new Terminal(
        plain.in(),
        showsData ? plain.out() : new AdviceStream(plain.out(), advice),
        new AdviceStream(plain.err(), advice),
        plain.interactive(),
        plain.isOutDiscarded(),
        plain.environment(),
        plain.clock(),
        plain.pipes());
  }
}
