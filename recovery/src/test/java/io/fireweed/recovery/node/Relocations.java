package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.recovery.plan.ConditionalWrite;
import io.fireweed.recovery.plan.Opening;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import io.fireweed.recovery.plan.Step;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/// One seed of the model in which a cluster is recovered again and again, on three sites whose
/// machines have the same member names.
///
/// Settings are right, the guard reaches the store, and `--lost` is true. But sites are cut off,
/// plans are left half done, and commands run on the wrong machines.
final class Relocations {
  private static final int SITE_COUNT = 3;
  private static final int DISASTER_COUNT = 4;

  private final Random random;
  private final ModelWorld world = new ModelWorld();
  private final Set<ModelMachine> served = new HashSet<>();
  private final int size;

  /// How many plans there were when the last cluster began to serve.
  private int judgedCount;

  /// The last state that a quorum has had.
  private Holding current;

  Relocations(Random seeded) {
    this.random = new Random(new SplittableRandom(seeded.nextLong()).nextLong());
    this.size = oneIn(3) ? 1 : 3;
    this.current = world.addStopped(size);
  }

  /// {@return how many plans have made a cluster}
  long play() throws IOException {
    try {
      settleIn();
      for (int i = 0; i < DISASTER_COUNT; i++) {
        strike();
        recover();
        goOn();
      }
      return world.plans().stream().filter(plan -> !plan.having(Step.IN).isEmpty()).count();
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(failure + "\n" + String.join("\n", world.story), failure);
    }
  }

  private void settleIn() throws IOException {
    world.machines.forEach(ModelMachine::start);
    while (world.machines.size() < SITE_COUNT * size) {
      world.add("m" + (1 + world.machines.size() % size));
    }
    world.endpoints.clear();
    for (int i = 0; i < world.machines.size(); i++) {
      list(site(i / size), List.of(world.machines.get(i)));
    }
    backUp();
    goOn();
  }

  private List<ModelMachine> site(int number) {
    return world.machines.subList(number * size, (number + 1) * size);
  }

  /// Adds members to `cluster.endpoints` on some machines.
  private static void list(List<ModelMachine> members, List<ModelMachine> on) {
    on.forEach(
        machine -> members.forEach(one -> machine.endpoints.addAll(one.peer(0).clientUrls())));
  }

  private List<ModelMachine> serving() {
    return world.running().filter(world::serves).toList();
  }

  private boolean isMember(ModelMachine machine) {
    return isAmong(machine, current.members());
  }

  private static boolean isAmong(ModelMachine machine, List<Peer> members) {
    return members.stream().anyMatch(one -> one.peerUrls().equals(machine.peer(0).peerUrls()));
  }

  private void write() {
    world.settle();
    served.addAll(serving());
    for (ModelMachine at : serving().stream().limit(1).toList()) {
      world.writeAt(at);
      current = ModelWorld.holding(at);
    }
  }

  private void backUp() throws IOException {
    List<ModelMachine> from = oneIn(3) ? List.of(any(serving())) : serving();
    world.story.add(from + " back up");
    world.backups.save(ModelWorld.holding(from.getFirst()), from);
  }

  /// The hours between two disasters.
  private void goOn() throws IOException {
    world.machines.forEach(machine -> machine.side = 0);
    world.story.add("the network heals");
    for (ModelMachine machine : shuffled(world.living())) {
      if (oneIn(3)
          && machine.running.isEmpty()
          && machine.folders.containsKey(ModelMachine.DATA)
          && machine.mayStart(world.plans())) {
        world.story.add(machine + " boots");
        machine.start();
      }
    }
    for (int i = 0; i < 4 && !serving().isEmpty(); i++) {
      write();
      world.nanos += Duration.ofMinutes(5).toNanos();
      if (oneIn(4)) {
        backUp();
      } else if (size > 1 && oneIn(3)) {
        moveMember(any(world.living()));
      }
    }
    write();
    world.nanos += Duration.ofHours(oneIn(4) ? 30 : 1).toNanos();
  }

  /// A name moves within the running cluster. Its address is listed everywhere, and a return to a
  /// former one is backed up, as the manual asks.
  private void moveMember(ModelMachine to) throws IOException {
    boolean returns = !isMember(to) && served.contains(to);
    if (!isMember(to)) {
      world
          .running()
          .filter(one -> one.name.equals(to.name))
          .forEach(one -> one.running = Optional.empty());
      list(List.of(to), world.machines);
      list(serving(), List.of(to));
    }
    to.isToldAddress = true;
    command(to, Orders.Role.JOIN, new Decisions(List.of(), List.of(), UncommittedTail.KEEP));
    to.isToldAddress = false;
    if (returns && !serving().isEmpty()) {
      backUp();
    }
  }

  private void strike() {
    boolean isCutOff = oneIn(4);
    for (ModelMachine machine : world.living()) {
      if (isMember(machine) && (isCutOff ? !oneIn(5) : oneIn(10))) {
        machine.side = 1;
        world.story.add(machine + " is cut off");
      } else if (isMember(machine) ? !oneIn(8) : oneIn(4)) {
        machine.running = Optional.empty();
        if (oneIn(3)) {
          machine.wipe();
          if (oneIn(3)) {
            machine.id = "new" + world.nextNumber();
            machine.workFiles.clear();
          }
          machine.isDestroyed = world.living().size() > 1 && oneIn(3);
        }
        world.story.add(
            machine
                + (machine.isDestroyed
                    ? " is destroyed"
                    : " is down with " + machine.folders.keySet()));
      }
      write();
    }
  }

  private void recover() throws IOException {
    Plans plans = new Plans(world.repository, ModelWorld.CLUSTER);
    for (Plan plan : plans.all()) {
      if (plan.state(world.now()) != Plan.State.FINISHED
          && !plan.has(Step.CANCELLED, "")
          && !oneIn(3)) {
        world.story.add("cancelled " + plan.id());
        plan.note(Step.CANCELLED, "");
      }
    }
    if (plans.findOpen(world.now()).isEmpty() && !oneIn(3)) {
      writePlan(plans);
    }
    List<ModelMachine> waiting = shuffled(world.living());
    List<Peer> planned =
        plans.findOpen(world.now()).map(plan -> plan.opening().members()).orElse(List.of());
    waiting.removeIf(
        machine ->
            machine.side == 0 && (isMember(machine) || isAmong(machine, planned))
                ? oneIn(12)
                : !oneIn(4));
    int roundCount = oneIn(4) ? 1 + random.nextInt(3) : 5;
    for (int round = 0; round < roundCount; round++) {
      for (ModelMachine machine : List.copyOf(waiting)) {
        if (command(
            machine,
            oneIn(12) ? any(List.of(Orders.Role.values())) : Orders.Role.RECOVER,
            decisions(round == 2 && oneIn(3)))) {
          waiting.remove(machine);
        }
      }
    }
  }

  private void writePlan(Plans plans) throws IOException {
    List<ModelMachine> target = new ArrayList<>(site(random.nextInt(SITE_COUNT)));
    if (oneIn(3)) {
      target.set(0, site(random.nextInt(SITE_COUNT)).getFirst());
    }
    target.removeIf(one -> one.isDestroyed || oneIn(10));
    list(target, target);
    Optional<String> founder =
        target.stream().filter(_ -> oneIn(10)).map(one -> one.name).findFirst();
    List<Peer> members =
        target.stream()
            .map(one -> new Peer(one.name, 0, one.peer(0).peerUrls(), List.of()))
            .toList();
    try {
      Opening opening =
          new Drafting(world.backups, plans)
              .draft(
                  new Moment.Latest(), Optional.empty(), Optional.of(members), founder, world.now())
              .opening();
      world.story.add(
          "plan %s from %s to %s"
              .formatted(
                  plans.open(opening, Optional.empty(), ConditionalWrite.Worth.HOLDS).id(),
                  opening.oldVoters().stream().map(Peer::peerUrls).toList(),
                  target));
    } catch (Fault refusal) {
      world.story.add("no plan: " + refusal.getMessage());
    }
  }

  /// @param isImpatient whether to leave out the machines that have not reported
  private Decisions decisions(boolean isImpatient) throws IOException {
    List<String> lost = new ArrayList<>();
    for (ModelMachine machine : world.machines) {
      if (machine.isDestroyed || isIdle(machine)) {
        lost.add(machine.host + ":2379");
        if (isMember(machine)) {
          lost.add(machine.name);
        }
      }
    }
    Optional<Plan> open =
        isImpatient
            ? new Plans(world.repository, ModelWorld.CLUSTER).findOpen(world.now())
            : Optional.empty();
    return new Decisions(
        lost, open.isPresent() ? open.get().unreported() : List.of(), UncommittedTail.KEEP);
  }

  /// {@return whether it has no member of the last cluster, or of a later one that has not served
  /// yet}
  private boolean isIdle(ModelMachine machine) {
    return !isMember(machine)
        && machine.folders.values().stream()
            .allMatch(folder -> folder.holding.revision() <= current.revision());
  }

  /// {@return whether it ended with 0 or 3}
  private boolean command(ModelMachine machine, Orders.Role role, Decisions decisions)
      throws IOException {
    world.story.add(machine + " runs " + role + " " + decisions.lost() + " " + decisions.without());
    Orders orders =
        new Orders(
            role,
            Optional.empty(),
            Optional.empty(),
            decisions,
            Orders.Directory.ASK,
            machine.isToldAddress ? machine.peer(0).peerUrls() : List.of(),
            Orders.Access.SHARED,
            Orders.Kin.OF_THE_BACKUPS);
    try {
      Outcome outcome =
          new NodeRecovery(
                  machine.node(
                      orders,
                      new Plans(world.repository, ModelWorld.CLUSTER),
                      Optional.empty(),
                      patience(machine)))
              .carryOut();
      world.story.add(machine + " is done: " + outcome.missing());
      return true;
    } catch (Fault refusal) {
      world.story.add(machine + " ends: " + refusal.getMessage());
      assertThat(refusal).isNotInstanceOf(CorruptException.class);
      return false;
    } finally {
      world.settle();
      requireNoDiskPassedOver();
      write();
    }
  }

  /// A new cluster has all that the machines of the last one hold, unless a plan since has left one
  /// out or told of a loss.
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
          || plan.findVerdict().filter(point -> !point.offer().losses().isEmpty()).isPresent()) {
        return;
      }
    }
    for (ModelMachine machine : world.living().stream().filter(this::isMember).toList()) {
      assertThat(
              machine.folders.values().stream()
                  .map(folder -> folder.holding)
                  .filter(held -> held.life().equals(current.life())))
          .as("%s was passed over", machine)
          .allMatch(made.get()::continues);
    }
  }

  private Patience patience(ModelMachine machine) {
    return new Patience(
        Duration.ofSeconds(oneIn(3) ? 9 : 0),
        line -> world.story.add(machine + ": " + line),
        new Patience.Time() {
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

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }

  private List<ModelMachine> shuffled(List<ModelMachine> some) {
    List<ModelMachine> copy = new ArrayList<>(some);
    Collections.shuffle(copy, random);
    return copy;
  }
}
