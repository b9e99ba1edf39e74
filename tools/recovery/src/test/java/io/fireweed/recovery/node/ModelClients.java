package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.recovery.control.Clients;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/// The clients of the model's machines: in a third of the nights none has any, in a third all.
final class ModelClients {
  private final ModelWorld world;
  private final long draw;

  /// Those that have not been stopped since the peace.
  private final Set<ModelMachine> stale = new HashSet<>();

  private final Map<ModelMachine, Optional<Clients>> byMachine = new HashMap<>();

  ModelClients(ModelWorld world, long draw) {
    this.world = world;
    this.draw = new Random(draw).nextLong(Long.MAX_VALUE);
  }

  Optional<Clients> of(ModelMachine machine) {
    return byMachine.computeIfAbsent(
        machine,
        _ ->
            draw % 3 == 0 || (draw % 3 == 1 && (draw >> world.machines.indexOf(machine) & 1) == 0)
                ? Optional.empty()
                : Optional.of(new Own(machine)));
  }

  void requireStoppedBeforeEveryPoint() throws IOException {
    for (Plan plan : world.plans()) {
      for (String name : plan.has(Step.POINT, "") ? plan.having(Step.REPORT) : List.<String>of()) {
        String host = plan.find(Step.REPORT, name).orElseThrow().text("machine");
        assertThat(stale)
            .as("clients that run past the point")
            .noneMatch(one -> one.host.equals(host));
      }
    }
  }

  private final class Own implements Clients {
    private final ModelMachine machine;
    private boolean areStopped;

    Own(ModelMachine machine) {
      this.machine = machine;
      stale.add(machine);
    }

    @Override
    public void stop() {
      stale.remove(machine);
      areStopped = true;
    }

    @Override
    public void start() throws IOException {
      long cluster = machine.running.orElseThrow().identity.clusterId();
      for (Plan plan : world.plans()) {
        if (plan.state(world.now()) == Plan.State.OPEN
            && plan.findClusterId().equals(Optional.of(cluster))) {
          assertThat(
                  world
                      .running()
                      .filter(one -> one.running.orElseThrow().identity.clusterId() == cluster)
                      .map(one -> one.name))
              .as("members when %s starts its clients", machine)
              .containsAll(plan.expected());
        }
      }
      areStopped = false;
    }

    @Override
    public boolean areStopped() {
      return areStopped;
    }
  }
}
