package io.fireweed.cli.fireweed.node;

import io.fireweed.agent.Agent;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.agent.RunVerb;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.node.NodeRecovery;
import io.fireweed.recovery.node.RecoveryOutcome;
import io.fireweed.recovery.pod.PodLoop;
import io.fireweed.recovery.pod.PodReporter;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `fireweed node run`: the agent and a [PodLoop], in one process.
record NodeRunVerb(Invocation call) implements PodLoop.Commands {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(3);

  private static final String DETAILS =
      """
      Runs beside etcd in each pod of a StatefulSet, and needs member.pods. It does all that
      fireweed run does, and decides whether the script run-etcd may start etcd.

      The first pod founds the cluster if the repository is initialised and has no backups. A pod
      without a member joins the cluster. After a lost quorum the pods wait, and raise the alarm
      member with one command. Run that in one pod, and the others follow. No pod begins a recovery
      or gives up data by itself. A member with an intact volume restarts without this command.

      Exit codes: 0 it was stopped; 2 a mistake in the configuration; 4 another agent is at work, or
      the port is taken.
      """;

  static Command command() {
    return new Command(
        "run",
        "[-c FILE]",
        "Runs the agent in a pod, and founds, joins or repairs the pod's member",
        DETAILS,
        List.of(Configuration.flag()),
        new Command.Body.Leaf(ArgumentCount.exactly(0), call -> new NodeRunVerb(call).run()));
  }

  private ExitCode run() throws IOException {
    Settings settings;
    try {
      settings = settings();
    } catch (RefusedException mistake) {
      throw Configuration.usage(mistake);
    }
    PodReporter reporter =
        new PodReporter(machine(settings), System::nanoTime, call.terminal().err()::println);
    Agent agent = RunVerb.agent(call, settings);
    PodLoop loop = new PodLoop(this, agent::backUpNow, reporter, call.clock());
    Thread thread = Thread.ofPlatform().daemon().name("member").unstarted(loop::run);
    agent.runInPod(
        new LoopThread(thread),
        () ->
            reporter.alarms().stream()
                .map(one -> AgentAlarm.of(AgentAlarm.Kind.MEMBER, one))
                .toList());
    return ExitCode.DONE;
  }

  /// The loop runs for as long as the agent does. The agent's lock keeps a second process from
  /// running another loop.
  private record LoopThread(Thread thread) implements Agent.Supervisor {
    @Override
    public void ready() {
      thread.start();
    }

    @Override
    public void alive(String status) {
      if (!thread.isAlive()) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "the thread that looks after the member has died; see the lines above");
      }
    }

    @Override
    public void stopping() {
      thread.interrupt();
      try {
        thread.join(STOP_LIMIT.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public Settings settings() throws IOException {
    Settings settings;
    try {
      settings = Configuration.read(call);
    } catch (CommandFailure mistake) {
      throw new RefusedException(Code.WRONG_SETTING, Failures.message(mistake), "");
    }
    if (!settings.isOfPod()) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          call.text(Configuration.FLAG) + ": this command needs the setting member.pods",
          Advice.of("outside a StatefulSet, run only the agent: ").run("fireweed run -c FILE"));
    }
    return settings;
  }

  @Override
  public Machine machine(Settings settings) throws IOException {
    return NodeVerbs.machine(callOf("start"), settings);
  }

  @Override
  public void start(Waiter waiter) throws IOException {
    HashAgreement _ = StartStopVerbs.start(callOf("start"), machine(settings()), waiter);
  }

  @Override
  public Optional<RecoveryOutcome> join(Waiter waiter) throws IOException {
    return NodeVerbs.withRecovery(
        callOf("join"),
        machine(settings()),
        NodeOptions.Verb.JOIN,
        waiter,
        NodeRecovery::joinWithoutPlan);
  }

  @Override
  public RecoveryOutcome follow(String plan, Waiter waiter) throws IOException {
    return NodeVerbs.withRecovery(
        callOf("join", "--plan", plan),
        machine(settings()),
        NodeOptions.Verb.JOIN,
        waiter,
        NodeRecovery::carryOut);
  }

  @Override
  public void awaitAll(Waiter waiter) throws IOException {
    HashAgreement _ = NodeVerbs.await(callOf("wait", "--all"), waiter);
  }

  /// {@return another `fireweed node` command, as an operator would type it in this pod}
  private Invocation callOf(String... words) {
    List<String> all = new ArrayList<>(List.of("node"));
    all.addAll(List.of(words));
    all.addAll(List.of("-c", call.text(Configuration.FLAG)));
    return Invocation.parse(call.program(), all, call.terminal()).orElseThrow();
  }
}
