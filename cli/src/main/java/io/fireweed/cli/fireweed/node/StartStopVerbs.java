package io.fireweed.cli.fireweed.node;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.fireweed.restore.AlternateRepository;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Json;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.node.MemberSwitch;
import io.fireweed.recovery.node.StartPreflight;
import io.fireweed.recovery.pod.CommandTurn;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed node stop` and `fireweed node start`.
final class StartStopVerbs {
  private static final String STOP =
      """
      Stops this machine's clients, then its member, and returns when they are gone. With kubeadm it
      moves the manifests into manifests-stopped. Run it on every machine before you go back to an
      earlier point with fireweed recover --at.
      Exit codes: 0 they are stopped; 4 one did not stop.
      """;
  private static final String START =
      """
      Starts this machine's member unless the guard refuses, and its clients when the member has a
      quorum. Run it on every machine after fireweed node stop, or after a recovery was cancelled.
      It refuses an empty directory if the cluster has backups, one with writes that the running
      cluster lacks, and a start that would make a second cluster.
      Exit codes: 0 they run; 4 the start is refused; 6 --timeout is over, or a client did not start.
      """;

  private StartStopVerbs() {}

  static Command stopCommand() {
    return command("stop", "Stops this machine's clients and member", STOP, StartStopVerbs::stop);
  }

  static Command startCommand() {
    return command(
        "start",
        "Starts this machine's member and clients again",
        START,
        StartStopVerbs::start,
        NodeVerbs.otherHistoryFlag());
  }

  private static Command command(
      String name, String summary, String details, Action action, Flag... more) {
    return new Command(
        name,
        "[-c FILE]",
        summary,
        details,
        PointFlags.flags(
            Stream.concat(Stream.of(NodeVerbs.timeoutFlag(), MachineFlag.flag()), Stream.of(more))
                .toArray(Flag[]::new)),
        new Command.Body.Leaf(ArgumentCount.exactly(0), action));
  }

  private static ExitCode stop(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Machine machine = NodeVerbs.controlledMachine(call);
    try (Closeable _ = new CommandTurn(machine).takeForOperator()) {
      new MemberSwitch(machine, NodeVerbs.waiter(call)).stop();
    }
    String name = machine.member().name();
    call.terminal()
        .out()
        .println(
            format == WriteOut.JSON
                ? Advice.of(new Json().beginObject().name("stopped").value(name).end().toString())
                : Advice.of(
                        "stopped   "
                            + StoredText.shown(name)
                            + "\nnext      go on with your repair. Only to start it as it was: ")
                    .run("fireweed node start"));
    return ExitCode.DONE;
  }

  private static ExitCode start(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Machine machine = NodeVerbs.controlledMachine(call);
    return NextSteps.advising(
        call,
        machine,
        () -> {
          try (Closeable _ = new CommandTurn(machine).takeForOperator()) {
            NodeVerbs.print(
                start(call, machine, NodeVerbs.waiter(call, machine)),
                format,
                call.terminal().out());
          }
          return ExitCode.DONE;
        });
  }

  static HashAgreement start(Invocation call, Machine machine, Waiter waiter) throws IOException {
    Settings settings = Configuration.read(call);
    Optional<RefusedException> objection = GuardVerb.findObjection(call, settings, machine);
    if (objection.isPresent()) {
      throw objection.get();
    }
    try (OpenRepository access = RepositoryFlags.open(call);
        OtherRepository other =
            AlternateRepository.of(call, settings, access, machine.cluster().name())) {
      Optional<Plans> plans = NodeVerbs.findPlans(call, access, machine);

      try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
        new StartPreflight(
                machine,
                call.findText("history"),
                NodeVerbs.clusterChoice(call),
                other,
                waiter,
                call.clock())
            .requireStartable(plans, PointFlags.folders(call), progress);
      }
      return new MemberSwitch(machine, waiter.restarted())
          .start(
              plans,
              access.repository().keys(),
              other,
              call.findText("history"),
              NodeVerbs.clusterChoice(call),
              call.clock());
    }
  }
}
