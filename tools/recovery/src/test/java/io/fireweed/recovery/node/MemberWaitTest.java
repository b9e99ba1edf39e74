package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.recovery.check.WaitGoal;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.evidence.CachedClusterState;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `fireweed node wait` on machines with addresses of their own.
@Tag("recovery")
class MemberWaitTest {
  private final ModelWorld world = new ModelWorld();

  private HashAgreement await(ModelMachine machine) throws IOException {
    return new MemberWait(
            machine.machine(),
            machine.directories(),
            new ModelNetwork(machine),
            new CachedClusterState(Optional.empty(), Set.of(), Keys.NONE),
            new WaitGoal(
                WaitGoal.Scope.THIS_MEMBER,
                NodeOptions.ClusterChoice.OF_THE_BACKUPS,
                Optional.empty()),
            new Waiter(Duration.ZERO, _ -> {}))
        .await(
            Optional.of(new Plans(world.repository, ModelWorld.CLUSTER)),
            OtherRepository.NONE,
            world::now);
  }

  @Test
  void aCopiedNameDoesNotStandInForTheMemberOfThisMachine() throws IOException {
    world.backups.save(world.addStopped(3), world.machines);
    world.machines.forEach(ModelMachine::start);
    ModelMachine wiped = world.machines.getLast();
    wiped.wipe();
    wiped.configuredName = "m1";

    assertThat(await(world.machines.getFirst()).names()).containsExactly("m1", "m2");
    assertThatThrownBy(() -> await(wiped))
        .hasMessageContaining("for m3, whose address this machine has");
  }
}
