package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.disks.Disks;
import io.fireweed.recovery.disks.SeenDirectory;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What is remembered of a directory never outlasts a change that a command must see.
@Tag("recovery")
class DisksTest {
  private final ModelWorld world = new ModelWorld();

  private Disks disksOfAStoppedMember() throws IOException {
    world.backups.save(world.addStopped(3), world.machines);
    NodeOptions options =
        new NodeOptions(
            NodeOptions.Verb.JOIN,
            Optional.empty(),
            Optional.empty(),
            new OperatorDecisions(List.of(), List.of(), UncommittedTail.KEEP),
            NodeOptions.Directory.ASK,
            List.of(),
            NodeOptions.Access.SHARED,
            NodeOptions.ClusterChoice.OF_THE_BACKUPS);
    Plans plans = new Plans(world.repository, ModelWorld.CLUSTER);
    Waiter waiter = new Waiter(Duration.ZERO, _ -> {});
    return new Disks(world.machines.getFirst().context(options, plans, Optional.empty(), waiter));
  }

  @Test
  void aNewLookSeesWhatTheMemberHasWrittenSinceTheLastReplay() throws IOException {
    Disks disks = disksOfAStoppedMember();
    long before = disks.own().findRevision().orElseThrow();

    ModelMachine.Folder folder = world.machines.getFirst().folders.get(ModelMachine.DATA);
    folder.holding = folder.holding.with(world.nextNumber());

    assertThat(disks.own().findRevision()).contains(before + 1);
  }

  @Test
  void onlyANewLookSeesThatTheDirectoryWasMoved() throws IOException {
    Disks disks = disksOfAStoppedMember();
    SeenDirectory earlier = disks.own();
    long cluster = earlier.findCluster().orElseThrow();
    long revision = earlier.findRevision().orElseThrow();

    ModelMachine machine = world.machines.getFirst();
    machine.folders.put(
        ModelMachine.DATA.resolveSibling("data.bak"), machine.folders.remove(ModelMachine.DATA));

    assertThat(earlier.findCluster()).contains(cluster);
    assertThat(disks.own().findCluster()).isEmpty();
    assertThat(disks.own().findRevision()).isEmpty();
    assertThat(disks.nearby().getFirst().findRevision()).contains(revision);
  }
}
