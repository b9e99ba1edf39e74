package io.fireweed.recovery.diagnosis;

import io.fireweed.recovery.settings.LeftOutMembers;
import io.fireweed.recovery.settings.MissingMembers;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the recovery plans of a cluster say, as values that need no further request to the store.
///
/// @param replaced the ids of the clusters that must not run again
/// @param unjoined the members that a recovery has left out
/// @param expected the members that each recovered cluster is meant to have, by its id
/// @param made the members of the last recovered cluster, as far as they have come in
/// @param newest when the last plan was opened, if that plan is still open or has replaced the
///   cluster
record PlanFacts(
    Set<Long> replaced,
    List<Peer> unjoined,
    Map<Long, List<Peer>> expected,
    List<Peer> made,
    Optional<Open> open,
    Optional<Instant> newest) {
  static final PlanFacts NONE =
      new PlanFacts(Set.of(), List.of(), Map.of(), List.of(), Optional.empty(), Optional.empty());

  /// A plan that machines may still follow.
  ///
  /// @param awaited the machines that the plan waits for and has not heard from
  /// @param unfinished the machines whose members are not in the new cluster yet
  /// @param gone the members whose old machines the operator has declared lost
  /// @param rewind the revision to which the plan goes back, if it has `--at`
  record Open(
      String id,
      List<Long> oldClusters,
      Optional<Long> newCluster,
      List<String> awaited,
      List<String> unfinished,
      List<String> gone,
      Optional<Long> rewind) {}

  /// @param plans the plans of one repository, the oldest first
  static PlanFacts of(List<Plan> plans, Instant now) throws IOException {
    if (plans.isEmpty()) {
      return NONE;
    }
    Plan last = plans.getLast();
    boolean isOpen = last.state(now) == Plan.State.OPEN;
    Map<Long, List<Peer>> expected = new HashMap<>();
    List<Peer> made = List.of();
    for (Plan plan : plans) {
      if (plan.hasReplaced()) {
        made =
            plan.definition().members().stream()
                .filter(member -> plan.made().contains(member.name()))
                .toList();
        Optional<Long> cluster = plan.findClusterId();
        if (cluster.isPresent()) {
          expected.put(cluster.get(), MissingMembers.expectedIn(plans, cluster.get(), now));
        }
      }
    }
    return new PlanFacts(
        Set.copyOf(Plans.replaced(plans).keySet()),
        LeftOutMembers.unjoined(plans),
        expected,
        made,
        isOpen ? Optional.of(describe(last)) : Optional.empty(),
        isOpen || last.hasReplaced() ? Optional.of(last.definition().time()) : Optional.empty());
  }

  private static Open describe(Plan plan) throws IOException {
    List<String> unfinished =
        plan.expected().stream().filter(name -> !plan.has(Step.IN, name)).toList();
    List<String> awaited =
        plan.awaited().stream()
            .filter(name -> !plan.has(Step.DOWN, name))
            .map(PlanDefinition::memberOf)
            .distinct()
            .toList();
    return new Open(
        plan.id(),
        List.copyOf(plan.definition().oldClusters()),
        plan.findClusterId(),
        awaited.isEmpty() ? unfinished : awaited,
        unfinished,
        plan.definition().moved().stream().filter(plan::isLost).toList(),
        plan.definition().at());
  }

  /// {@return these facts together with those of the other repository}
  PlanFacts and(PlanFacts other) {
    Map<Long, List<Peer>> allExpected = new HashMap<>(other.expected);
    allExpected.putAll(expected);
    return new PlanFacts(
        Stream.concat(replaced.stream(), other.replaced.stream()).collect(Collectors.toSet()),
        Stream.concat(unjoined.stream(), other.unjoined.stream()).toList(),
        allExpected,
        other.isNewerThan(this) ? other.made : made,
        open.or(other::open),
        other.isNewerThan(this) ? other.newest : newest);
  }

  boolean isNewerThan(PlanFacts other) {
    return newest.isPresent() && other.newest.filter(newest.get()::isBefore).isEmpty();
  }
}
