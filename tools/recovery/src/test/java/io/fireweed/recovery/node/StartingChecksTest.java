package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What `fireweed node start` does if one of its checks cannot read its evidence.
@Tag("recovery")
class StartingChecksTest {
  private final ModelWorld world = new ModelWorld();
  private final List<String> said = new ArrayList<>();

  private ModelMachine stoppedMember() throws IOException {
    world.backups.save(world.addStopped(3), world.machines);
    return world.machines.getFirst();
  }

  /// {@return the check on a machine where the examination of the log fails}
  private StartPhase checkOf(ModelMachine machine, IOException failure) throws IOException {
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
    machine.logFailure = Optional.of(failure);
    return new StartPhase(
        machine.context(
            options,
            new Plans(world.repository, ModelWorld.CLUSTER),
            Optional.empty(),
            new Waiter(Duration.ZERO, line -> said.add(line.text()))));
  }

  @Test
  void aCheckThatCannotRunIsNamedAndKeepsNoMemberDown() throws IOException {
    checkOf(stoppedMember(), new IOException("bad sector")).runSkippingUnreadable();

    assertThat(said)
        .singleElement()
        .asString()
        .contains(Code.CHECK_SKIPPED.tag(), "damage in the log", "bad sector");
  }

  @Test
  void theChecksAfterItStillRefuse() throws IOException {
    ModelMachine machine = stoppedMember();
    ModelMachine.Folder newer = machine.folders.get(ModelMachine.DATA).copy();
    newer.holding = newer.holding.with(world.nextNumber());
    machine.folders.put(ModelMachine.DATA.resolveSibling("data.bak"), newer);

    assertThatThrownBy(checkOf(machine, new IOException("bad sector"))::runSkippingUnreadable)
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal -> assertThat(refusal.code()).contains(Code.NEWER_DATA_DIR_NEARBY));
    assertThat(said).singleElement().asString().contains(Code.CHECK_SKIPPED.tag());
  }

  @Test
  void anInterruptedCheckEndsTheCommand() throws IOException {
    assertThatThrownBy(
            checkOf(stoppedMember(), new InterruptedIOException())::runSkippingUnreadable)
        .isInstanceOf(InterruptedIOException.class);
  }

  @Test
  void doctorHearsOfTheFailureItself() throws IOException {
    assertThatThrownBy(checkOf(stoppedMember(), new IOException("bad sector"))::requireContained)
        .hasMessage("bad sector");
  }
}
