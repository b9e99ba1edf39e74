package io.fireweed.recovery.node;

import io.fireweed.format.fault.UnavailableException;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// What the parts of one command on one machine share.
record Node(
    Machine machine,
    Orders orders,
    Backups backups,
    Plans plans,
    Directories directories,
    MemberProcess process,
    Patience patience,
    InstantSource clock) {
  Instant now() {
    return clock.instant();
  }

  /// Reads the plans again, waiting out a store that fails, and refuses a plan that has ended. One
  /// that the others have finished without this machine is still good for joining them.
  void refresh(Plan plan) throws IOException {
    while (true) {
      try {
        plans.refresh();
        break;
      } catch (UnavailableException passing) {
        patience.pause("for the store: " + passing.getMessage());
      }
    }
    if (plan.state(now()) != Plan.State.FINISHED) {
      plans.requireOpen(plan, now());
    }
  }

  /// {@return the plan that made the last cluster, if the backups hold nothing of that yet}
  Optional<Plan> findUnsaved() throws IOException {
    return plans.replaced().values().stream()
        .max(Comparator.comparingLong(plan -> plan.opening().number()))
        .filter(
            plan ->
                backups.catalog().folders().stream()
                    .filter(folder -> folder.findNewest().isPresent())
                    .flatMap(folder -> folder.findClusterId().stream())
                    .allMatch(plan.opening().oldClusters()::contains));
  }

  void requireRoom(long dbBytes) throws IOException {
    directories.requireRoom(dbBytes, backups.scratch().fresh("room"));
  }

  RollCall rollCall(RollCall.Haste haste) throws IOException {
    return new RollCall(machine.cluster().client(), List.of(), haste);
  }
}
