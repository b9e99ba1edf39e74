package io.fireweed.recovery.node;

import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import io.fireweed.recovery.plan.Step;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed node wait`: returns when clients may come in.
public final class Door {
  /// Who must be in.
  public enum Scope {
    THIS_MEMBER,
    ALL
  }

  private Door() {}

  /// @param plans nothing if the store is out of reach: then the directory's mark tells whom to
  ///     expect
  public static Agreement await(
      Machine machine, Optional<Plans> plans, Scope scope, Patience patience, InstantSource clock)
      throws IOException {
    Disk disk = new LocalDisk();
    while (true) {
      if (plans.isPresent()) {
        try {
          plans.get().refresh();
        } catch (UnavailableException passing) {
          patience.pause("for the store: " + passing.getMessage());
          continue;
        }
      }
      Optional<Plan> open = plans.flatMap(all -> all.findOpen(clock.instant()));
      Optional<Long> made = open.isPresent() ? open.get().findClusterId() : Optional.empty();
      Optional<RecoveryMark> mark = RecoveryMark.find(disk, machine.place());
      Optional<Plan> plan =
          open.or(
              () ->
                  plans.stream()
                      .flatMap(all -> all.all().stream())
                      .filter(one -> mark.map(RecoveryMark::plan).equals(Optional.of(one.id())))
                      .findFirst());
      List<String> expected =
          plan.map(Plan::expected).or(() -> mark.map(RecoveryMark::awaited)).orElse(List.of());
      List<String> leftOut = plan.map(one -> one.having(Step.WITHOUT)).orElse(List.of());
      Map<Long, Plan> replaced = plans.isPresent() ? plans.get().replaced() : Map.of();
      try (RollCall call =
          new RollCall(machine.cluster().client(), List.of(), RollCall.Haste.THOROUGH)) {
        Agreement.Look look =
            Agreement.look(
                call,
                id -> open.isEmpty() ? !replaced.containsKey(id) : made.equals(Optional.of(id)),
                listed ->
                    scope == Scope.THIS_MEMBER
                        ? List.of(machine.name())
                        : Stream.concat(
                                expected.stream(),
                                listed.stream()
                                    .filter(member -> !member.getIsLearner())
                                    .map(Agreement::nameOf)
                                    .filter(name -> !leftOut.contains(name)))
                            .toList());
        switch (look) {
          case Agreement.Look.Pending(String what) ->
              patience.pause(
                  open.isPresent() && made.isEmpty()
                      ? "for plan "
                          + open.get().id()
                          + " to make its cluster; if it is not wanted: fireweed recover cancel REPO"
                      : what + passedOver(call, replaced));
          case Agreement.Look.Agreed(Agreement agreement) -> {
            if (scope == Scope.ALL
                && mark.filter(
                        found ->
                            found.member().equals(machine.name())
                                && found.machine().equals(machine.id()))
                    .isPresent()) {
              RecoveryMark.delete(disk, machine.place());
            }
            return agreement;
          }
        }
      }
    }
  }

  private static String passedOver(RollCall call, Map<Long, Plan> replaced) {
    return call.findServing(replaced::containsKey)
        .map(voice -> replaced.get(voice.clusterId()))
        .map(
            plan ->
                "; the cluster that plan "
                    + plan.id()
                    + " has replaced answers, and does not count: stop it; or, "
                    + plan.howToAbandon())
        .orElse("");
  }
}
