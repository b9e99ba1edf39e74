package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.pod.PodAction;
import io.fireweed.recovery.pod.PodSurvey;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

/// One seed of the model with a StatefulSet, from its installation on.
///
/// Pods lose their volumes, their network and the repository, and commands are killed. A pod that
/// is deleted by force runs on, cut off, beside its replacement. The operator forgets plans and
/// recovers without need, but never calls a member lost whose former pod still runs.
/// [ModelWorld#settle] fails if two clusters accept writes.
final class PodNight {
  private static final int EVENTS = 25;
  private static final int CALM_ROUNDS = 6;
  private static final int MAX_DEPTH = 3;

  private final Random random;
  private final ModelWorld world = new ModelWorld();
  private final List<ModelPod> pods = new ArrayList<>();
  private final List<ModelPod> deletedByForce = new ArrayList<>();
  private int eventsLeft;
  private int depth;
  private boolean hasOperatorBegun;

  /// Ends a command wherever it is.
  private static final class Kill extends Error {
    private static final long serialVersionUID = 1;
  }

  private interface Work {
    void run(Waiter waiter) throws IOException;
  }

  PodNight(Random seeded) {
    this.random = new Random(new SplittableRandom(seeded.nextLong()).nextLong());
    for (int count = any(List.of(1, 3, 3, 3, 3, 5)); pods.size() < count; ) {
      pods.add(new ModelPod(world, pods.size()));
      ModelMachine machine = pods.getLast().machine;
      world.pods.add(new Settings.Pod(machine.name, machine.peer(0).peerUrls().getFirst()));
      world.endpoints.addAll(machine.peer(0).clientUrls());
    }
  }

  /// {@return whether a plan's cluster serves in the end}
  boolean play() throws IOException {
    try {
      boolean isInstalled = !oneIn(6);
      if (isInstalled) {
        assertThat(calmDown()).as("installed").isTrue();
        boolean isByForce = oneIn(2);
        for (ModelPod pod : List.copyOf(pods)) {
          if (oneIn(2)) {
            replace(pod, isByForce);
          }
        }
      }
      for (eventsLeft = oneIn(4) ? 0 : EVENTS; eventsLeft > 0; ) {
        happen();
      }
      mend();
      return world.servingLives().stream().anyMatch(life -> life.startsWith("plan"));
    } catch (Error | RuntimeException failure) {
      throw new AssertionError(failure + "\n" + String.join("\n", world.story), failure);
    }
  }

  private void happen() throws IOException {
    eventsLeft--;
    world.nanos += Duration.ofSeconds(10).toNanos();
    ModelPod pod = any(pods);
    if (pod.machine.isAtWork || depth == MAX_DEPTH) {
      return;
    }
    switch (random.nextInt(30)) {
      case 0 -> replace(pod, oneIn(2));
      case 1 -> {
        pod.machine.side = 1 - pod.machine.side;
        tell(pod + " is on side " + pod.machine.side);
      }
      case 2 -> pod.reachesStore = !pod.reachesStore;
      case 3 -> pod.machine.running = Optional.empty();
      case 4 -> {
        pod.stop();
        pod.isHeld = true;
      }
      case 5 -> writePlanAndForgetIt();
      case 6, 7 -> world.writeAt(any(world.living()));
      case 8, 9, 10, 11 -> recover(pod);
      case 12 -> round(deletedByForce.isEmpty() ? pod : any(deletedByForce));
      default -> round(pod);
    }
    world.settle();
  }

  private boolean hasBackups() {
    return !world.backups.saved.equals(Holding.BLANK);
  }

  private void replace(ModelPod pod, boolean isByForce) {
    if (isByForce && hasBackups()) {
      pod.machine.side = 2;
      pod.reachesStore = oneIn(4);
      deletedByForce.add(pod);
    } else {
      destroy(pod);
    }
    tell(pod + (pod.machine.isDestroyed ? " loses its volume" : " is deleted by force"));
    pods.set(pods.indexOf(pod), new ModelPod(world, pods.indexOf(pod)));
  }

  private static void destroy(ModelPod pod) {
    pod.machine.wipe();
    pod.machine.isDestroyed = true;
  }

  private void writePlanAndForgetIt() throws IOException {
    Plans plans = new Plans(world.repository, ModelWorld.CLUSTER);
    if (hasBackups() && plans.findOpen(world.now()).isEmpty()) {
      tell("a plan is written and forgotten");
      plans.open(
          new OpenPhase(world.backups, plans)
              .draft(
                  new Moment.Latest(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  world.now())
              .definition(),
          Optional.empty());
    }
  }

  private boolean hasRunningPredecessor(ModelPod pod) {
    return deletedByForce.stream().anyMatch(old -> old.machine.name.equals(pod.machine.name));
  }

  private void recover(ModelPod pod) throws IOException {
    if (hasBackups()) {
      List<String> lost =
          pods.stream()
              .filter(one -> one.findMember().isEmpty() && !hasRunningPredecessor(one))
              .map(one -> one.machine.name)
              .toList();
      tell(pod + " runs node recover --lost " + lost);
      hasOperatorBegun = true;
      command(
          pod,
          waiter ->
              pod.recovery(NodeOptions.Verb.RECOVER, Optional.empty(), lost, waiter).carryOut());
    }
  }

  private void round(ModelPod pod) throws IOException {
    if (pod.machine.isAtWork) {
      return;
    }
    pod.runScript();
    PodSurvey survey = pod.survey();
    PodAction action = PodAction.choose(survey.facts());
    if (action != PodAction.Work.SERVE) {
      tell(
          pod
              + ": "
              + action
              + ", "
              + survey.facts().volume()
              + ", plan "
              + survey.facts().recovery());
    }
    assertThat(action == PodAction.Work.FOLLOW_PLAN && !hasOperatorBegun)
        .as("%s recovers unasked", pod)
        .isFalse();
    if (action instanceof PodAction.Work work) {
      command(pod, waiter -> pod.carryOut(work, survey, waiter));
    }
    backUp(pod);
  }

  private void backUp(ModelPod pod) throws IOException {
    if (depth == 0 && pod.reachesStore && world.serves(pod.machine)) {
      assertThat(ModelWorld.holding(pod.machine).continues(world.backups.saved))
          .as("%s serves all that was saved", pod)
          .isTrue();
      if (!ModelWorld.holding(pod.machine).equals(world.backups.saved)) {
        world.writeAt(pod.machine);
        world.nanos += Duration.ofSeconds(1).toNanos();
        // The backups of the model have no rows by which two folders could be compared.
        ModelMachine agent = new ModelMachine(world, "agent", "agent");
        agent.running = pod.machine.running;
        world.backups.save(ModelWorld.holding(agent), List.of(agent));
      }
    }
  }

  private void command(ModelPod pod, Work work) throws IOException {
    pod.machine.isAtWork = true;
    depth++;
    world.store.before = this::mayKill;
    try {
      work.run(new Waiter(Duration.ofSeconds(9), line -> tell(pod + ": " + line), new Pauses()));
    } catch (Fault | Kill end) {
      tell(pod + " ends: " + end);
      assertThat(end).isNotInstanceOf(CorruptException.class);
    } finally {
      world.store.before = () -> {};
      depth--;
      pod.machine.isAtWork = false;
    }
    world.settle();
  }

  private void mayKill() {
    if (eventsLeft > 0 && oneIn(100)) {
      throw new Kill();
    }
  }

  /// Other things happen while a command waits.
  private final class Pauses implements Waiter.Time {
    @Override
    public long nanos() {
      return world.nanos;
    }

    @Override
    public void pause(Duration length) throws IOException {
      world.nanos += Duration.ofSeconds(3).toNanos();
      while (eventsLeft > 0 && oneIn(2)) {
        happen();
      }
    }
  }

  /// {@return whether all pods come to serve while nothing fails}
  private boolean calmDown() throws IOException {
    for (int i = 0; i < CALM_ROUNDS; i++) {
      for (ModelPod pod : pods) {
        round(pod);
      }
      if (pods.stream().allMatch(pod -> world.serves(pod.machine))) {
        return true;
      }
    }
    return false;
  }

  /// The faults end. Unless a plan or a join was cut short, at most one command brings all pods
  /// back.
  private void mend() throws IOException {
    tell("morning");
    deletedByForce.forEach(PodNight::destroy);
    deletedByForce.clear();
    for (ModelPod pod : pods) {
      pod.machine.side = 0;
      pod.reachesStore = true;
      pod.isHeld = false;
    }
    world.settle();
    boolean isPlain = world.backups.saved.voters().size() == pods.size();
    for (Plan plan : world.plans()) {
      if (plan.having(Step.BUILT).isEmpty()) {
        plan.note(Step.CANCELLED, "");
      }
      isPlain &= plan.state(world.now()) != Plan.State.OPEN;
    }
    world.nanos += Duration.ofMinutes(5).toNanos();
    if (!calmDown()) {
      recover(any(pods));
      assertThat(calmDown() || !isPlain).as("all pods serve after one command").isTrue();
    }
  }

  private void tell(String what) {
    world.story.add("  ".repeat(depth) + what);
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}
