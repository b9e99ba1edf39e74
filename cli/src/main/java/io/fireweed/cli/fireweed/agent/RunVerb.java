package io.fireweed.cli.fireweed.agent;

import io.fireweed.agent.Agent;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.drill.DrillVerb;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.system.SignalHandler;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/// `fireweed run -c FILE`.
public final class RunVerb {
  private static final int SIGHUP = 1;
  private static final int SIGINT = 2;
  private static final int SIGTERM = 15;

  private static final String DETAILS =
      """
      Backs up every configured cluster all the time, at most about a second behind. It keeps one
      watch open, stores new revisions every backup.tick, and does every backup.every what fireweed
      backup does. While the store is away, revisions wait in a spool on this machine.

      With listen: it serves /metrics and /healthz, with notify: it calls a webhook and a heartbeat,
      and with drill: it rehearses a restore every day. fireweed status shows how it stands.

      SIGTERM stores what it has and ends it. SIGHUP, or a change of the configuration or of a file
      that this names, renews certificates and credentials.

      Exit codes: 0 it was stopped; 2 a mistake in the configuration; 4 another agent is at work, or
      the port is taken.
      """;

  private RunVerb() {}

  public static Command command() {
    return new Command(
        "run",
        "[-c FILE]",
        "Runs the agent, which backs up continuously and raises alarms",
        DETAILS,
        List.of(Configuration.flag(), MachineFlag.flag()),
        new Command.Body.Leaf(ArgumentCount.exactly(0), RunVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    agent(call, Configuration.readWithManifest(call))
        .run(new SystemdNotifier(call.terminal().environment()));
    return ExitCode.DONE;
  }

  /// {@return an agent that logs to the terminal, and obeys the signals of this process}
  public static Agent agent(Invocation call, Settings settings) throws IOException {
    PrintStream err = call.terminal().err();
    Agent.Host host =
        new Agent.Host(
            MachineFlag.id(call, settings),
            call.terminal().environment(),
            DrillVerb.ownEtcd(),
            call.clock(),
            (cluster, text) ->
                err.println(cluster.isEmpty() ? text : Advice.of(cluster + ": ").and(text)),
            (cluster, location, text) -> Hints.about(settings, cluster, location, call, text));
    Agent agent;
    try {
      agent = new Agent(call.pathFlag(Configuration.FLAG), settings, host);
    } catch (RefusedException mistake) {
      throw Configuration.usage(mistake);
    }
    try {
      SignalHandler.install("TERM", SIGTERM, agent::stop);
      SignalHandler.install("INT", SIGINT, agent::stop);
      SignalHandler.install("HUP", SIGHUP, agent::reload);
    } catch (ReflectiveOperationException missing) {
      err.println(
          "warning: this JVM cannot handle signals, so the last revisions will not be saved when the agent stops");
    }
    return agent;
  }
}
