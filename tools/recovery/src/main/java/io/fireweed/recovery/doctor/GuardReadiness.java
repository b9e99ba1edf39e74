package io.fireweed.recovery.doctor;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.doctor.Readiness.Part;
import io.fireweed.recovery.doctor.Readiness.State;
import io.fireweed.recovery.guard.EmptyStartCheck;
import io.fireweed.recovery.guard.Guard;
import io.fireweed.recovery.guard.GuardUnit;
import io.fireweed.recovery.kubeadm.StaticPods;
import io.fireweed.recovery.kubeadm.Units;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.node.OldCopyGuard;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.saved.SavedPlans;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.point.ScratchFolders;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Checks that the guard is active, and would let this member start.
///
/// @param hintForOther makes the commands of a hint name the other repository
record GuardReadiness(
    Machine machine,
    OtherRepository other,
    UnaryOperator<Advice> hintForOther,
    Instant now,
    Checklist checks) {
  void examine(Optional<Catalog> catalog) throws IOException {
    Guard guard = new Guard(machine);
    Optional<Plans> plans =
        catalog.isPresent()
            ? Optional.of(new Plans(catalog.get().repository(), machine.cluster().name()))
            : Optional.empty();
    List<Plan> known =
        SavedPlans.inOrder(List.of(plans.map(Plans::all).orElse(List.of()), other.plans()));
    Optional<RefusedException> objection = guard.findObjection(known, now);
    if (objection.isPresent() && catalog.isPresent() && guard.isReplaced(known)) {
      objection =
          Optional.of(guard.findBannedExtract(known, catalog.get()).orElse(objection.get()));
    }
    List<String> inOther = other.plans().stream().map(Plan::id).toList();
    if (objection.isPresent()
        && guard.findBanningPlan(known, now).filter(inOther::contains).isPresent()) {
      Finding ban = Finding.of(objection.get(), Code.DATA_DIR_OUTDATED, "");
      throw new RefusedException(ban.withHint(hintForOther.apply(ban.hint())));
    }
    if (objection.isEmpty() && plans.isPresent() && guard.mayBeRenamed(plans.get())) {
      objection = guard.findUnderOtherName(plans.get(), now);
    }
    if (objection.isEmpty()) {
      objection =
          new EmptyStartCheck(machine)
              .findObjection(() ->
                  catalog.stream()
                      .flatMap(read -> read.folders().stream())
                      .flatMap(folder -> folder.head().stream())
                      .toList());
    }
    if (objection.isEmpty() && catalog.isPresent()) {
      objection =
          new OldCopyGuard(machine, note -> checks.warnUnlessListed(Part.GUARD, note), () -> now)
              .findObjection(
                  catalog.get(), other, new ScratchFolders(machine.environment(), List.of()));
    }
    if (objection.isPresent()) {
      throw objection.get();
    }
    if (machine.findKubeadm().isPresent()) {
      examinePodGuard(machine.findKubeadm().get());
      return;
    }
    if (machine.isPod()) {
      checks.ok(Part.GUARD, "etcd starts only with the permit on its volume");
      return;
    }
    Optional<String> unit =
        RunningMember.all().stream()
            .filter(process -> process.runsOn(machine.place()))
            .findFirst()
            .flatMap(RunningMember::findUnit);
    new GuardUnit(Path.of("/"))
        .findFlaw(unit, machine.workDir())
        .ifPresentOrElse(
            flaw -> checks.add(Part.GUARD, State.WARNING, flaw),
            () ->
                checks.ok(
                    Part.GUARD, "it runs before etcd.service, and would let this member start"));
  }

  private void examinePodGuard(KubeadmFolder folder) throws IOException {
    boolean cannotFound = !StaticPods.mayFound(folder.require(Component.ETCD));
    if (new Units(folder).isGuardEnabled() && cannotFound) {
      checks.ok(Part.GUARD, "it runs before the kubelet, and would let this member start");
      return;
    }
    checks.add(
        Part.GUARD,
        State.WARNING,
        new Finding(
            Code.GUARD_NOT_ACTIVE,
            cannotFound
                ? Units.GUARD
                    + " is not enabled: after a recovery, nothing keeps an old member from starting"
                : "etcd's manifest lacks "
                    + StaticPods.NEVER_FOUNDING
                    + ": on a blank disk it would found an empty cluster",
            Advice.of("on one machine after the other, since it may restart etcd: ")
                .run("fireweed init --kubeadm --guard")));
  }
}
