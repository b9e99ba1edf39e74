package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.health.UnsavedAuthentication;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Keeps a recovery from starting a cluster without authentication, if the lost cluster is known to
/// have had it. That happens when no full snapshot was saved after `auth enable`, usually because
/// the backups had no login.
///
/// Only a surviving disk can have the users then. Each machine writes into the plan whether its
/// disk has them, and stops nothing until some disk has, or the operator allows an open cluster.
public record OpenClusterCheck(CommandContext context) {
  private static final String FLAG = "--allow-open-cluster";
  private static final String ENABLED = "enabled";

  /// Refuses a draft that waits for no other machine, so that no plan is left behind.
  public void requireUsersIfAlone(PlanDefinition draft) throws IOException {
    List<String> starters = draft.founder().map(List::of).orElse(Peer.names(draft.members()));
    if (!isAllowedHere()
        && awaited(draft.names(), starters, context.machine().name()).isEmpty()
        && isOpenInBackups(draft)
        && !isOnOwnDisk(draft)) {
      throw refusal("nothing was stopped");
    }
  }

  /// Waits until some machine's disk has the users, and refuses when no machine is left to ask.
  public void awaitUsers(CurrentPlan current) throws IOException {
    Plan plan = current.plan();
    if (!isOpenInBackups(plan.definition())) {
      return;
    }
    if (isAllowedHere()) {
      plan.note(Step.UNPROTECTED, "");
    }
    String name = current.role().name();
    // The step is renewed, because the disk may have been mounted since an earlier call.
    plan.renew(Step.AUTH, name, Plan.blank().with(ENABLED, isOnOwnDisk(plan.definition()) ? 1 : 0));
    while (!current.isPointChosen() && !plan.has(Step.UNPROTECTED, "") && !isOnAnyDisk(plan)) {
      List<String> unheard =
          awaited(plan.unreported(), plan.starters(), name).stream()
              .filter(other -> usesDisks(plan.definition()) && !plan.has(Step.AUTH, other))
              .toList();
      if (unheard.isEmpty()) {
        throw refusal("this machine has stopped nothing");
      }
      context
          .waiter()
          .pause(
              Code.AUTHENTICATION_NOT_SAVED,
              "for a disk with the users, because authentication was enabled after the last full snapshot: run this command on %s too. To start a cluster that anybody can read and write, give %s"
                  .formatted(ListText.of(unheard), FLAG));
    }
  }

  /// Refuses a point without authentication. The disk that had the users may have been unusable.
  public void requireUsersIn(Plan plan, RecoveryPoint point) throws IOException {
    if (plan.having(Step.BUILT).isEmpty()
        && !plan.has(Step.UNPROTECTED, "")
        && wasEnabled(plan.definition())
        && !context.dbOperations().users(plan, point).isEnabled()) {
      throw refusal("no new member was started, and the old directories are unchanged");
    }
  }

  private boolean isAllowedHere() {
    return context.options().decisions().openCluster() == OperatorDecisions.OpenCluster.ALLOWED;
  }

  /// {@return the other machines whose disks the plan will read}
  private List<String> awaited(List<String> names, List<String> starters, String own) {
    OperatorDecisions decisions = context.options().decisions();
    return names.stream()
        .filter(name -> !name.equals(own) && !decisions.without().contains(name))
        .filter(name -> starters.contains(name) || !decisions.lost().contains(name))
        .toList();
  }

  private boolean isOpenInBackups(PlanDefinition definition) throws IOException {
    return wasEnabled(definition) && !context.dbOperations().hasAuthentication(definition);
  }

  /// A plan that goes back may restore an earlier cluster than the one that it replaces.
  private boolean wasEnabled(PlanDefinition definition) {
    Catalog catalog = context.backups().catalog();
    List<Folder> folders =
        definition.at().isPresent()
            ? catalog.folders()
            : catalog.folders().stream()
                .filter(folder -> folder.id().equals(definition.history()))
                .flatMap(folder -> catalog.kin(folder).stream())
                .toList();
    return new UnsavedAuthentication(folders).isKnown();
  }

  private static boolean usesDisks(PlanDefinition definition) {
    return definition.at().isEmpty();
  }

  private boolean isOnOwnDisk(PlanDefinition definition) throws IOException {
    NodeOptions.Directory trust = context.options().directory();
    Optional<MemberDir> place = context.directories().findRemains();
    if (!usesDisks(definition) || trust == NodeOptions.Directory.IGNORE || place.isEmpty()) {
      return false;
    }
    boolean isOfOtherCluster =
        context
            .directories()
            .findIdentity(place.get())
            .filter(identity -> !definition.oldClusters().contains(identity.clusterId()))
            .isPresent();
    return (!isOfOtherCluster || trust == NodeOptions.Directory.USE)
        && context.dbOperations().hasAuthentication(place.get());
  }

  private static boolean isOnAnyDisk(Plan plan) throws IOException {
    for (String name : plan.having(Step.AUTH)) {
      if (plan.findRenewed(Step.AUTH, name).filter(step -> step.number(ENABLED) == 1).isPresent()) {
        return true;
      }
    }
    // A machine may have reported before the backups showed the change. A disk with other users
    // than the backups is uploaded as a base.
    return plan.reports().values().stream()
        .flatMap(report -> report.whole().tail().stream())
        .anyMatch(tail -> tail.kind() == ObjectKind.BASE);
  }

  private RefusedException refusal(String state) {
    Advice allow =
        context.machine().isPod()
            ? Advice.of("in one pod: ").run("fireweed node recover " + FLAG)
            : Advice.of("run this command again with " + FLAG);
    return new RefusedException(
        Code.AUTHENTICATION_NOT_SAVED,
        "the recovery would start a cluster that anybody can read and write: authentication was enabled after the last full snapshot, and no disk that the plan can use has the users; "
            + state,
        Advice.of(
                "if a member's disk has survived, recover with it. Otherwise keep clients away until you have created the users and enabled authentication again, and ")
            .and(allow));
  }
}
