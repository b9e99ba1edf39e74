package io.fireweed.cli.fireweed.node;

import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.restore.AlternateRepository;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.guard.GuardCheck;
import io.fireweed.recovery.guard.PodGuard;
import io.fireweed.recovery.kubeadm.EtcdRestart;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.node.OldCopyGuard;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/// `fireweed node guard`, which a systemd unit runs before etcd, or before the kubelet.
final class GuardVerb {

  private static final String DETAILS =
      """
      Checks whether etcd may start on this machine. Run it before each start of etcd, as
      fireweed-guard.service does. It refuses the start in these cases:

        - A recovery has replaced this member's cluster, or needs the member to stay stopped.
        - The data directory is a copy of another member's.
        - The data directory is an old copy, which lacks writes that a backup has seen on this
          member, and no quorum serves.
        - The data directory is empty, although a backup has seen the member here. A member that the
          cluster lists as new may start empty.
        - With kubeadm, the data directory is empty, unless the storage answers that it has no
          backups of this cluster.

      If the storage does not answer within 5 seconds, the guard decides from what this machine
      remembers, and allows an old copy. Without a configuration that has a member section, it
      allows the start.

      With kubeadm, --hold also enforces the result. A refusal moves the manifests out of the
      kubelet's folder. Otherwise they are moved back, and etcd's manifest gets
      --initial-cluster-state=existing, which restarts that pod once.

      Exit codes: 0 etcd may start; 4 etcd must not start.
      """;
  private static final String HOLD = "hold";
  private static final String NO_RESTART = "no-restart";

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
                HOLD, "with kubeadm: keep the static pods from the kubelet if etcd must not start"),
            Flag.onOff(NO_RESTART, "with --hold: change etcd's manifest only while etcd is down")),
        new Command.Body.Leaf(ArgumentCount.exactly(0), GuardVerb::run));
  }

  private static ExitCode run(Invocation call) {
    Optional<RefusedException> objection = Optional.empty();
    try {
      Settings settings = Configuration.read(call);
      if (settings.member().isPresent()) {
        Machine machine = NodeVerbs.machine(call, settings);
        GuardCheck check = check(call, settings, machine);
        objection =
            findObjection(check, call, settings, machine)
                .or(() ->
                    new OldCopyGuard(machine, notes(call), call.clock())
                        .findObjection(settings, check.answering(), PointFlags.folders(call)));
        PodGuard pods = new PodGuard(machine, call.terminal().err()::println);
        if (call.isOn(HOLD) && objection.isPresent()) {
          pods.hold();
        } else if (call.isOn(HOLD)) {
          pods.allow(call.isOn(NO_RESTART) ? EtcdRestart.NEVER : EtcdRestart.ALLOWED);
        }
      }
    } catch (IOException | RuntimeException failure) {
      RemarkPrinter.note(
          call,
          Code.GUARD_NOT_ACTIVE.tag(
              (objection.isEmpty() ? "etcd may start: " : "") + Failures.message(failure)));
    }
    if (objection.isPresent()) {
      throw objection.get();
    }
    return ExitCode.DONE;
  }

  /// {@return why etcd must not start here} An old copy is left to the checks of `node start`.
  static Optional<RefusedException> findObjection(
      Invocation call, Settings settings, Machine machine) throws IOException {
    return findObjection(check(call, settings, machine), call, settings, machine);
  }

  private static GuardCheck check(Invocation call, Settings settings, Machine machine) {
    return new GuardCheck(settings, machine, notes(call), call.clock());
  }

  private static Consumer<Finding> notes(Invocation call) {
    return note -> RemarkPrinter.note(call, note.printed());
  }

  private static Optional<RefusedException> findObjection(
      GuardCheck check, Invocation call, Settings settings, Machine machine) throws IOException {
    return check
        .findObjection()
        .map(objection ->
            objection.isFromSecondRepository()
                ? withHintForSecond(objection.refusal(), call, settings, machine)
                : objection.refusal());
  }

  /// {@return a refusal whose hint has commands that name the second repository}
  private static RefusedException withHintForSecond(
      RefusedException refusal, Invocation call, Settings settings, Machine machine) {
    Finding finding = Finding.of(refusal, Code.DATA_DIR_OUTDATED, "");
    return new RefusedException(
        finding.withHint(
            AlternateRepository.hintForSecond(
                call, settings, machine.cluster().name(), finding.hint())));
  }
}
