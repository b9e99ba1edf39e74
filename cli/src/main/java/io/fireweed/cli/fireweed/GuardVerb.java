package io.fireweed.cli.fireweed;

import io.fireweed.archive.settings.Settings;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.node.Guard;
import io.fireweed.recovery.node.Machine;
import io.fireweed.recovery.plan.Plan;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// `fireweed node guard`, which `fireweed-guard.service` runs before etcd.
final class GuardVerb {

  private static final String DETAILS =
      """
      Ends with 4 if etcd must not start here: a recovery has replaced its cluster or counts on its
      being stopped, or its directory is a copy of another member's. In every other case it ends with
      0: without a configuration, without member: in it, and if the store does not answer within 5 s, unless this machine remembers a
      recovery that forbids the start.
      """;

  private GuardVerb() {}

  static Command command() {
    return new Command(
        "guard",
        "[-c FILE]",
        "Keeps a member of a replaced cluster from starting",
        DETAILS,
        RepositoryFlags.flags(MachineFlag.flag()),
        new Command.Body.Leaf(ArgumentCount.exactly(0), GuardVerb::run));
  }

  private static ExitCode run(Invocation call) {
    Optional<RefusedException> objection = Optional.empty();
    try {
      Settings settings = Configuration.read(call);
      if (settings.member().isPresent()) {
        Machine machine = NodeVerbs.machine(call, settings);
        Guard guard = new Guard(machine);
        List<Plan> plans = plans(call, settings, machine.cluster().name());
        objection = guard.findObjection(plans, Instant.now());
        if (objection.isEmpty()) {
          guard.tidy(plans, Instant.now());
        }
        guard.remember(plans, Instant.now());
      }
    } catch (IOException | RuntimeException failure) {
      RemarkPrinter.note(
          call, (objection.isEmpty() ? "etcd may start: " : "") + Failures.message(failure));
    }
    if (objection.isPresent()) {
      throw objection.get();
    }
    return ExitCode.DONE;
  }

  /// {@return those of both repositories, the oldest first; none of a store that does not tell}
  private static List<Plan> plans(Invocation call, Settings settings, String cluster) {
    List<PlanReading> readings =
        settings.repositories().stream()
            .map(location -> new PlanReading(settings, location, cluster))
            .toList();
    List<List<Plan>> read =
        readings.stream()
            .map(
                reading ->
                    reading.await(
                        why ->
                            RemarkPrinter.note(
                                call,
                                "etcd may start, unless its directory says otherwise: " + why)))
            .filter(plans -> !plans.isEmpty())
            .toList();
    // Within one repository numbers give the order, whatever the clocks were.
    return read.stream()
        .sorted(Comparator.comparing(plans -> plans.getLast().opening().time()))
        .flatMap(List::stream)
        .toList();
  }
}
