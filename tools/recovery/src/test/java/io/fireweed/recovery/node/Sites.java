package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Three sites of the model whose machines have the same member names, and what an operator does
/// there. The cluster begins on the first.
///
/// After each command it checks that at most one cluster serves, and that no disk was passed over.
final class Sites {
  static final int COUNT = 3;

  final ModelWorld world = new ModelWorld();
  final int size;

  /// The machines that have ever been in a quorum.
  final Set<ModelMachine> served = new HashSet<>();

  /// Directories that were put back or moved aside. They may come too late, or have been outvoted.
  final Set<ModelMachine.Folder> displaced = new HashSet<>();

  /// Those of them that a cluster lacks, until their machine has said so.
  private final Set<ModelMachine.Folder> untold = new HashSet<>();

  /// The `--peer-urls` of machines that claim another address than their own.
  final Map<ModelMachine, List<String>> claims = new HashMap<>();

  Duration timeout = Duration.ofSeconds(9);

  /// The last state that a quorum has had.
  private Holding current;

  /// How many plans there were when the last cluster began to serve.
  private int judgedCount;

  Sites(int size) {
    this.size = size;
    this.current = world.addStopped(size);
    world.machines.forEach(ModelMachine::start);
    while (world.machines.size() < COUNT * size) {
      world.add("m" + (1 + world.machines.size() % size));
    }
    world.endpoints.clear();
    for (int i = 0; i < COUNT; i++) {
      list(site(i), site(i));
    }
  }

  List<ModelMachine> site(int number) {
    return world.machines.subList(number * size, (number + 1) * size);
  }

  /// Adds members to `cluster.endpoints` on some machines.
  private static void list(List<ModelMachine> members, List<ModelMachine> on) {
    on.forEach(
        machine -> members.forEach(one -> machine.endpoints.addAll(one.peer(0).clientUrls())));
  }

  Plans plans() throws IOException {
    return new Plans(world.repository, ModelWorld.CLUSTER);
  }

  List<ModelMachine> serving() {
    return world.running().filter(world::serves).toList();
  }

  boolean isMember(ModelMachine machine) {
    return isAmong(machine, current.members());
  }

  static boolean isAmong(ModelMachine machine, List<Peer> members) {
    return members.stream().anyMatch(one -> one.peerUrls().equals(machine.peer(0).peerUrls()));
  }

  /// {@return all that an operator could truly name in `--lost`}
  List<String> lost() {
    List<String> lost = new ArrayList<>();
    for (ModelMachine machine : world.machines) {
      if (machine.isDestroyed || isIdle(machine)) {
        lost.add(machine.host + ":2379");
        if (isMember(machine)) {
          lost.add(machine.name);
        }
      }
    }
    return lost;
  }

  /// {@return whether it has no member of the last cluster, or of a later one that has not served
  /// yet}
  private boolean isIdle(ModelMachine machine) {
    return !isMember(machine)
        && machine.folders.values().stream()
            .allMatch(folder -> folder.holding.revision() <= current.revision());
  }

  /// Gives up the cluster of a plan, unless that has served.
  void abandon(Plan plan) throws IOException {
    if (plan.hasReplaced() && plan.definition().number() > judgedCount) {
      world.story.add("abandoned " + plan.id());
      long cluster = plan.findClusterId().orElseThrow();
      world.machines.forEach(
          one -> one.running = one.running.filter(own -> own.identity.clusterId() != cluster));
      plan.abandon();
    }
  }

  void write() {
    world.settle();
    List<ModelMachine> quorum = serving();
    served.addAll(quorum);
    if (!quorum.isEmpty()) {
      world.writeAt(quorum.getFirst());
      current = ModelWorld.holding(quorum.getFirst());
    }
  }

  /// Minutes pass before and after it.
  void backUp(List<ModelMachine> from) throws IOException {
    world.story.add(from + " back up");
    pass(Duration.ofMinutes(2));
    world.backups.save(ModelWorld.holding(from.getFirst()), from);
    pass(Duration.ofMinutes(2));
  }

  void pass(Duration time) {
    world.nanos += time.toNanos();
  }

  /// Moves a name within the running cluster. Its address is listed everywhere, as the manual asks.
  Optional<String> moveMember(ModelMachine to) throws IOException {
    if (!isMember(to)) {
      world
          .running()
          .filter(one -> one.name.equals(to.name))
          .forEach(one -> one.running = Optional.empty());
      list(List.of(to), world.machines);
      list(serving(), List.of(to));
    }
    to.isToldAddress = true;
    try {
      return command(to, NodeOptions.Verb.JOIN, List.of(), List.of());
    } finally {
      to.isToldAddress = false;
    }
  }

  Plan writePlan(List<ModelMachine> target, Optional<String> founder, Moment moment)
      throws IOException {
    list(target, target);
    List<Peer> members =
        target.stream()
            .map(one -> one.peer(0))
            .map(one -> new Peer(one.name(), 0, one.peerUrls(), List.of()))
            .toList();
    Plans plans = plans();
    PlanDefinition definition =
        new OpenPhase(world.backups, plans)
            .draft(moment, Optional.empty(), Optional.of(members), founder, world.now())
            .definition();
    world.story.add(
        "plan %s at %s from %s to %s"
            .formatted(
                definition.id(),
                moment.word(),
                definition.oldVoters().stream().map(Peer::peerUrls).toList(),
                target));
    return plans.open(definition, Optional.empty());
  }

  /// {@return its error; nothing if it ended with 0 or 3}
  Optional<String> command(
      ModelMachine machine, NodeOptions.Verb role, List<String> lost, List<String> without)
      throws IOException {
    world.story.add(machine + " runs " + role + " " + lost + " " + without);
    NodeOptions options =
        new NodeOptions(
            role,
            Optional.empty(),
            Optional.empty(),
            new OperatorDecisions(lost, without, UncommittedTail.KEEP),
            NodeOptions.Directory.ASK,
            machine.isToldAddress
                ? machine.peer(0).peerUrls()
                : claims.getOrDefault(machine, List.of()),
            NodeOptions.Access.SHARED,
            NodeOptions.ClusterChoice.OF_THE_BACKUPS);
    Optional<String> error = Optional.empty();
    try {
      RecoveryOutcome outcome =
          new NodeRecovery(machine.context(options, plans(), Optional.empty(), patience(machine)))
              .carryOut();
      world.story.add(machine + " is done: " + outcome.missing());
      machine.folders.values().forEach(folder -> folder.isTold |= !outcome.missing().isEmpty());
      if (untold.removeAll(machine.folders.values())) {
        assertThat(outcome.missing())
            .map(Advice::text)
            .as("what %s tells of its old directory", machine)
            .isNotEmpty();
      }
    } catch (Fault refusal) {
      world.story.add(machine + " ends: " + refusal.getMessage());
      assertThat(refusal).isNotInstanceOf(CorruptException.class);
      error = Optional.of(refusal.code().map(Code::tag).orElse("") + " " + refusal.getMessage());
    }
    world.settle();
    requireNoDiskPassedOver();
    write();
    return error;
  }

  /// A new cluster has all that the machines of the last one hold, unless a plan since has left one
  /// out, gone back, or told of a loss.
  private void requireNoDiskPassedOver() throws IOException {
    Optional<Holding> made =
        serving().stream()
            .map(ModelWorld::holding)
            .filter(one -> !one.life().equals(current.life()))
            .findFirst();
    if (made.isEmpty()) {
      return;
    }
    List<Plan> plans = world.plans();
    List<Plan> since = plans.subList(judgedCount, plans.size());
    judgedCount = plans.size();
    for (Plan plan : since) {
      if (!plan.having(Step.WITHOUT).isEmpty()
          || plan.definition().at().isPresent()
          || plan.findRecoveryPoint()
              .filter(point -> !point.candidate().losses().isEmpty())
              .isPresent()) {
        return;
      }
    }
    for (ModelMachine machine : world.living().stream().filter(this::isMember).toList()) {
      for (ModelMachine.Folder folder : machine.folders.values()) {
        if (folder.holding.life().equals(current.life()) && !made.get().continues(folder.holding)) {
          assertThat(displaced.contains(folder)).as("%s was passed over", machine).isTrue();
          if (!folder.isTold) {
            untold.add(folder);
          }
        }
      }
    }
  }

  private Waiter patience(ModelMachine machine) {
    return new Waiter(
        timeout,
        line -> world.story.add(machine + ": " + line),
        new Waiter.Time() {
          @Override
          public long nanos() {
            return world.nanos;
          }

          @Override
          public void pause(Duration length) {
            world.nanos += Math.max(length.toNanos(), Duration.ofSeconds(3).toNanos());
          }
        });
  }
}
