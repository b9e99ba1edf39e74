package io.fireweed.cli.fireweed;

import io.fireweed.archive.settings.Settings;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.node.Guard;
import io.fireweed.recovery.node.Machine;
import io.fireweed.recovery.node.PodGuard;
import io.fireweed.recovery.plan.Plan;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// `fireweed node guard`, which a systemd unit runs before etcd, or before the kubelet.
final class GuardVerb {

  private static final String DETAILS =
      """
      Ends with 4 if etcd must not start here: a recovery has replaced its cluster or counts on its
      being stopped, or its directory is a copy of another member's. In every other case it ends with
      0: without a configuration, without member: in it, and if the store does not answer within 5 s, unless this machine remembers a
      recovery that forbids the start.
      With kubeadm: a blank directory is refused too, unless the store has no backups of the cluster.
      --hold then acts on the answer: it moves the manifests out of the kubelet's folder, or back, and
      adds --initial-cluster-state=existing to etcd's, which restarts that pod once.
      """;
  private static final String HOLD = "hold";

  private GuardVerb() {}

  static Command command() {
    return new Command(
        "guard",
        "[-c FILE]",
        "Keeps a member of a replaced cluster from starting",
        DETAILS,
        RepositoryFlags.flags(
            MachineFlag.flag(),
            Flag.onOff(
                HOLD,
                "with kubeadm: keep the static pods from the kubelet if etcd must not start")),
        new Command.Body.Leaf(ArgumentCount.exactly(0), GuardVerb::run));
  }

  private static ExitCode run(Invocation call) {
    Optional<RefusedException> objection = Optional.empty();
    try {
      Settings settings = Configuration.read(call);
      if (settings.member().isPresent()) {
        Machine machine = NodeVerbs.machine(call, settings);
        objection = findObjection(call, settings, machine);
        PodGuard pods = new PodGuard(machine, call.terminal().err()::println);
        if (call.isOn(HOLD) && objection.isPresent()) {
          pods.hold();
        } else if (call.isOn(HOLD)) {
          pods.allow();
        }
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

  /// {@return why etcd must not start here}
  static Optional<RefusedException> findObjection(
      Invocation call, Settings settings, Machine machine) throws IOException {
    Guard guard = new Guard(machine);
    Map<String, List<Plan>> byPlace = plans(call, settings, machine.cluster().name());
    List<Plan> plans = Guard.inOrder(byPlace.values());
    Optional<RefusedException> objection =
        guard
            .findObjection(plans, Instant.now())
            .map(found -> aimed(found, call, settings, machine, byPlace));
    if (objection.isEmpty()) {
      objection =
          new PodGuard(machine, _ -> {})
              .findObjection(() -> PlanReading.lacksBackups(settings, machine.cluster().name()));
    }
    try {
      if (objection.isEmpty()) {
        guard.tidy(plans, Instant.now());
      }
      guard.remember(plans, Instant.now());
    } catch (IOException | RuntimeException failure) {
      RemarkPrinter.note(
          call, (objection.isEmpty() ? "etcd may start: " : "") + Failures.message(failure));
    }
    return objection;
  }

  /// {@return those of each repository; none of a store that does not tell}
  private static Map<String, List<Plan>> plans(Invocation call, Settings settings, String cluster) {
    Map<String, PlanReading> readings = new TreeMap<>();
    settings
        .repositories()
        .forEach(location -> readings.put(location, new PlanReading(settings, location, cluster)));
    Map<String, List<Plan>> plans = new TreeMap<>();
    readings.forEach(
        (location, reading) ->
            plans.put(
                location,
                reading.await(
                    why ->
                        RemarkPrinter.note(
                            call,
                            "etcd may start, unless its directory says otherwise; the store cannot be read: "
                                + why))));
    return plans;
  }

  /// {@return an objection whose commands name the second repository, if its plan is there}
  private static RefusedException aimed(
      RefusedException objection,
      Invocation call,
      Settings settings,
      Machine machine,
      Map<String, List<Plan>> plans) {
    String message = String.valueOf(objection.getMessage());
    return settings
        .second()
        .filter(
            second ->
                plans.getOrDefault(second, List.of()).stream()
                    .anyMatch(plan -> message.contains(plan.id())))
        .flatMap(
            second ->
                objection
                    .hint()
                    .map(
                        hint ->
                            Hints.about(
                                settings, machine.cluster().name(), second, call, "hint: " + hint)))
        .map(line -> new RefusedException(message, line.substring("hint: ".length())))
        .orElse(objection);
  }
}
