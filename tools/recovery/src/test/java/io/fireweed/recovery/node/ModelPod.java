package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.guard.Guard;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.pod.PodAction;
import io.fireweed.recovery.pod.PodFacts;
import io.fireweed.recovery.pod.PodSurvey;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A pod of the model. Its survey, its table, its joins and its recoveries are the real ones.
final class ModelPod implements MemberProcess, PodSurvey.Source {
  final ModelMachine machine;
  private final ModelWorld world;
  private Optional<WalMetadata> permit = Optional.empty();
  boolean isHeld;
  boolean reachesStore = true;

  /// A pod with a blank volume. It has the name and the address of any earlier pod of its ordinal.
  ModelPod(ModelWorld world, int ordinal) {
    this.world = world;
    this.machine = new ModelMachine(world, "h" + ordinal, "etcd-" + ordinal);
    machine.id = machine.name + "-" + world.nextNumber();
    world.machines.add(machine);
  }

  Optional<WalMetadata> findMember() {
    return Optional.ofNullable(machine.folders.get(ModelMachine.DATA))
        .map(folder -> folder.identity);
  }

  /// Does what the script does, which asks neither the guard nor the repository.
  void runScript() {
    if (permit.isPresent() && permit.equals(findMember())) {
      machine.start();
    }
  }

  PodSurvey survey() throws IOException {
    ModelNetwork network = new ModelNetwork(machine);
    PodFacts.Permit state =
        permit.isPresent()
            ? permit.equals(findMember()) ? PodFacts.Permit.STANDING : PodFacts.Permit.LEFT_OVER
            : isHeld ? PodFacts.Permit.WITHHELD : PodFacts.Permit.NONE;
    return PodSurvey.take(
        machine.machine(),
        PodSurvey.Local.of(machine.directories(), state),
        network,
        () ->
            new ClientProbe(
                network, machine.machine().cluster().client(), List.of(), ClientProbe.Wait.FOR_ALL),
        this,
        world.now());
  }

  void carryOut(PodAction.Work work, PodSurvey survey, Waiter waiter) throws IOException {
    switch (work) {
      case SERVE, FINISH_FOUNDING, COMPARE_MEMBERS -> {}
      case STOP -> {
        stop();
        new Guard(machine.machine(), machine.directories(), machine.files())
            .remember(survey.plans(), world.now());
      }
      case START -> {
        if (machine.mayStart(reachesStore ? world.plans() : List.of())) {
          start();
        }
      }
      case JOIN ->
          recovery(NodeOptions.Verb.JOIN, Optional.empty(), List.of(), waiter).joinWithoutPlan();
      case FOLLOW_PLAN ->
          recovery(NodeOptions.Verb.JOIN, survey.plan().map(plan -> plan.id()), List.of(), waiter)
              .carryOut();
      case FOUND -> {
        assertThat(world.backups.saved)
            .as("the backups when %s founds", machine)
            .isEqualTo(Holding.BLANK);
        Peer alone = machine.peer(world.nextNumber());
        machine.folders.put(
            ModelMachine.DATA,
            new ModelMachine.Folder(
                new WalMetadata(alone.id(), world.nextNumber()),
                Holding.founded(ModelWorld.FIRST_LIFE + alone.id(), List.of(alone))));
        start();
      }
    }
  }

  NodeRecovery recovery(
      NodeOptions.Verb verb, Optional<String> plan, List<String> lost, Waiter waiter)
      throws IOException {
    NodeOptions options =
        new NodeOptions(
            verb,
            plan,
            Optional.empty(),
            new OperatorDecisions(lost, List.of(), UncommittedTail.KEEP),
            NodeOptions.Directory.ASK,
            machine.peer(0).peerUrls(),
            NodeOptions.Access.SHARED,
            NodeOptions.ClusterChoice.OF_THE_BACKUPS);
    return new NodeRecovery(
        new CommandContext(
            machine.machine(),
            options,
            world.backups,
            new Plans(world.repository, ModelWorld.CLUSTER),
            machine.directories(),
            machine.files(),
            this,
            Optional.empty(),
            new ModelNetwork(machine),
            context -> new ModelWorkshop(context, machine),
            waiter,
            world::now));
  }

  @Override
  public void stop() {
    permit = Optional.empty();
    machine.running = Optional.empty();
  }

  @Override
  public void start() {
    isHeld = false;
    permit = findMember();
    runScript();
  }

  @Override
  public Optional<String> findForceFlag() {
    return Optional.empty();
  }

  @Override
  public void requireAlive() {
    runScript();
  }

  @Override
  public List<RunningMember> running() {
    return List.of();
  }

  @Override
  public Optional<Plans> findPlans() throws IOException {
    return reachesStore
        ? Optional.of(new Plans(world.repository, ModelWorld.CLUSTER))
        : Optional.empty();
  }

  @Override
  public Optional<Catalog> findCatalog() {
    return Optional.of(
        Objects.requireNonNullElseGet(
            world.backups.catalog(), () -> new Catalog(world.repository, List.of(), List.of())));
  }

  @Override
  public boolean isInitialised() {
    return true;
  }

  @Override
  public String toString() {
    return machine.id;
  }
}
