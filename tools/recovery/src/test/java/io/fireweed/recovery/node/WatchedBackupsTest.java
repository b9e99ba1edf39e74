package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.ReplacedBackups;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a recovery makes of backups that go on while it waits.
@Tag("recovery")
class WatchedBackupsTest {
  private static final Duration RUN = Duration.ofSeconds(30);

  private final ModelWorld world = new ModelWorld();
  private final List<String> said = new ArrayList<>();

  /// Happens once in each second that a command waits.
  private interface Meanwhile {
    void at(long second) throws IOException;
  }

  /// {@return the first machine, after the last has backed up and all have stopped}
  private ModelMachine begin(int size) throws IOException {
    Holding holding = world.addStopped(size);
    world.backups.every = RUN;
    world.backups.save(holding, List.of(world.machines.getLast()));
    world.backups.readAgain();
    return world.machines.getFirst();
  }

  private ModelMachine stranger() throws IOException {
    ModelMachine machine = begin(1);
    machine.id = "new";
    return machine;
  }

  /// {@return how long it took}
  private Duration recover(ModelMachine machine, List<String> lost, Meanwhile meanwhile)
      throws IOException {
    long began = world.nanos;
    Waiter waiter =
        new Waiter(
            Duration.ofMinutes(3),
            line -> said.add(line.text()),
            new Waiter.Time() {
              @Override
              public long nanos() {
                return world.nanos;
              }

              @Override
              public void pause(Duration length) throws IOException {
                world.nanos += Duration.ofSeconds(1).toNanos();
                meanwhile.at(Duration.ofNanos(world.nanos - began).toSeconds());
              }
            });
    RecoveryOutcome _ =
        new NodeRecovery(
                new CommandContext(
                    machine.machine(),
                    new NodeOptions(
                        NodeOptions.Verb.RECOVER,
                        Optional.empty(),
                        Optional.empty(),
                        new OperatorDecisions(lost, lost, UncommittedTail.KEEP),
                        NodeOptions.Directory.ASK,
                        List.of(),
                        NodeOptions.Access.SHARED,
                        NodeOptions.ClusterChoice.OF_THE_BACKUPS),
                    world.backups,
                    new Plans(world.repository, ModelWorld.CLUSTER),
                    machine.directories(),
                    machine.files(),
                    machine.process(),
                    Optional.empty(),
                    new ModelNetwork(machine),
                    context -> new ModelWorkshop(context, machine),
                    waiter,
                    world::now))
            .carryOut();
    return Duration.ofNanos(world.nanos - began);
  }

  private void requireRefused(ModelMachine machine, List<String> lost, Meanwhile meanwhile)
      throws IOException {
    assertThatThrownBy(() -> recover(machine, lost, meanwhile), "%s", said)
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("recent backup");
    assertThat(world.plans().getLast().having(Step.REPORT)).isEmpty();
    assertThat(world.plans().getLast().state(world.now())).isEqualTo(Plan.State.CANCELLED);
  }

  @Test
  void aCloneIsRefusedWhileTheOriginalIsBackedUp() throws IOException {
    requireRefused(
        stranger(),
        List.of(),
        second -> {
          if (second % RUN.toSeconds() == 8) {
            world.backups.readAgain();
          }
        });
  }

  @Test
  void aReplacementGoesOnAfterOneRun() throws IOException {
    assertThat(recover(stranger(), List.of(), _ -> {})).isBetween(RUN, RUN.plusSeconds(10));
    assertThat(said)
        .filteredOn(line -> line.contains("could be clones"))
        .singleElement()
        .asString()
        .containsPattern("one backup \\(about 3\\d s\\)");
  }

  @Test
  void aRunThatEndsAfterTheClusterOnlyDelaysAReplacement() throws IOException {
    Meanwhile late =
        second -> {
          if (second == 2) {
            world.backups.readAgain();
          }
        };
    assertThat(recover(stranger(), List.of(), late)).isBetween(RUN, RUN.plusSeconds(10));
  }

  @Test
  void aReplacementDoesNotWaitAfterAnOldBackup() throws IOException {
    ModelMachine machine = stranger();
    world.nanos += Duration.ofMinutes(2).toNanos();
    assertThat(recover(machine, List.of(), _ -> {})).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  void aMachineThatHasBackedUpItsMemberDoesNotWait() throws IOException {
    assertThat(recover(begin(1), List.of(), _ -> {})).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  void theOnlyMachineThatBacksUpSparesTheOthersTheWait() throws IOException {
    ModelMachine first = begin(3);
    for (ModelMachine machine : List.of(world.machines.getLast(), first)) {
      Meanwhile interrupt =
          _ -> {
            throw new InterruptedIOException();
          };
      assertThatThrownBy(() -> recover(machine, List.of(), interrupt))
          .isInstanceOf(InterruptedIOException.class);
    }
    assertThat(world.plans().getLast().having(Step.REPORT)).containsExactly("m1");
  }

  /// {@return the only machine left of three, a moment after their last backup}
  private ModelMachine survivor() throws IOException {
    ModelMachine machine = begin(3);
    machine.side = 1;
    return machine;
  }

  @Test
  void aSurvivorWaitsUntilTheLastBackupNoLongerCounts() throws IOException {
    assertThat(recover(survivor(), List.of("m2", "m3"), _ -> {}))
        .isBetween(RUN.multipliedBy(2), RUN.multipliedBy(2).plusSeconds(10));
    assertThat(said).filteredOn(line -> line.contains("] waiting for up to 6")).hasSize(1);
    assertThat(world.plans().getLast().state(world.now())).isEqualTo(Plan.State.FINISHED);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 20, 55})
  void aBackupDuringThatWaitEndsItWithARefusal(int backupSecond) throws IOException {
    ModelMachine machine = survivor();
    long began = world.nanos;
    requireRefused(
        machine,
        List.of("m2", "m3"),
        second -> {
          if (second == backupSecond) {
            world.backups.readAgain();
          }
        });
    assertThat(Duration.ofNanos(world.nanos - began).toSeconds())
        .isBetween((long) backupSecond, Math.max(backupSecond, 15) + 2L);
  }

  @Test
  void thatWaitEndsWithTheTimeoutOfTheCommand() throws IOException {
    ModelMachine machine = survivor();
    world.backups.every = Duration.ofHours(1);
    world.backups.readAgain();
    requireRefused(machine, List.of("m2", "m3"), _ -> {});
  }

  @Test
  void aNewTickOutweighsTheOperatorWhateverItsClockSays() throws IOException {
    ModelMachine machine = begin(3);
    machine.side = 1;
    world.nanos += Duration.ofHours(1).toNanos();
    requireRefused(
        machine,
        List.of("m2", "m3"),
        second -> {
          if (second == 5) {
            world.backups.tick();
          }
        });
  }

  @Test
  void aReplacedClusterThatIsStillBackedUpIsAnAlarm() throws IOException {
    recover(begin(1), List.of(), _ -> {});
    world.nanos += RUN.toNanos();
    assertThat(ReplacedBackups.find(world.backups.catalog(), ModelWorld.CLUSTER, world.now()))
        .isEmpty();
    world.backups.readAgain();
    assertThat(
            ReplacedBackups.find(world.backups.catalog(), ModelWorld.CLUSTER, world.now())
                .orElseThrow()
                .text())
        .contains(world.plans().getLast().id(), "machine m1 (h1)");
    world.nanos += Duration.ofHours(1).toNanos();
    assertThat(ReplacedBackups.find(world.backups.catalog(), ModelWorld.CLUSTER, world.now()))
        .isEmpty();
  }
}
