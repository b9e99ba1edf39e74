package io.fireweed.recovery.node;

import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/// How a [Night] comes about: a cluster's peace, and its disaster.
final class Evening {
  /// What prevails in a night. Faults need several things at once, which even odds seldom bring.
  enum Trouble {
    /// A little of each, but for force.
    MIXED,
    /// Data directories are mistyped.
    PATHS,
    /// A wiped machine is set up from the kit of another.
    KITS,
    /// A cluster of one has grown since its last backup.
    GROWTH,
    /// Wiped members start by themselves, on busy machines.
    EMPTY_STARTS,
    /// A recovery is begun, and left for the old members.
    SECOND_THOUGHTS,
    /// Members are started with `--force-new-cluster`.
    FORCE
  }

  private enum Fate {
    RUNS,
    DOWN,
    WIPED,
    STARTS_EMPTY,
    DESTROYED
  }

  final List<ModelMachine> backingUp = new ArrayList<>();

  /// Whether the quorum tends to survive, and the operator to join.
  final boolean isMild;

  /// The machine that the trouble is about.
  ModelMachine suspect;

  private final Random random;
  private final Trouble trouble;
  private final ModelWorld world;

  Evening(Random random, Trouble trouble, ModelWorld world) {
    this.random = random;
    this.trouble = trouble;
    this.world = world;
    this.isMild =
        switch (trouble) {
          case MIXED -> oneIn(4);
          case KITS -> !oneIn(3);
          default -> false;
        };
  }

  void livePeacefully() throws IOException {
    int size =
        switch (trouble) {
          case MIXED -> isMild ? 5 : any(List.of(1, 3, 3, 3, 5));
          case GROWTH -> 1;
          default -> isMild || oneIn(6) ? 5 : 3;
        };
    for (int i = 1; i <= size; i++) {
      world.add("m" + i);
    }
    world.founders = world.machines.stream().map(one -> one.peer(world.nextNumber())).toList();
    for (int i = 0; i < size; i++) {
      ModelMachine machine = world.machines.get(i);
      world.endpoints.addAll(machine.peer(0).clientUrls());
      machine.foundsAlone = oneIn(3) || (trouble == Trouble.EMPTY_STARTS && !oneIn(4));
      machine.folders.put(
          ModelMachine.DATA,
          new ModelMachine.Folder(
              new WalMetadata(world.founders.get(i).id(), ModelWorld.FIRST_CLUSTER_ID),
              Holding.founded(ModelWorld.FIRST_LIFE, world.founders)));
      machine.start();
      if (i == 0 || oneIn(2)) {
        backingUp.add(machine);
      }
    }
    ModelMachine first = world.machines.getFirst();
    world.writeAt(first);
    world.writeAt(first);
    world.backups.save(ModelWorld.holding(first), backingUp);
    world.story.add(trouble + ", " + size + " members; " + backingUp + " back up");
    world.nanos += Duration.ofMinutes(oneIn(8) ? 0 : 5).toNanos();
    switch (trouble == Trouble.GROWTH ? 0 : random.nextInt(size == 1 ? 2 : 8)) {
      case 0 -> {
        enlist(world.add("n1"));
        enlist(world.add("n2"));
      }
      case 2, 3 -> {
        ModelMachine former = world.machines.getLast();
        world.commit(first, holding -> holding.without(world.founders.getLast().id()));
        former.isDestroyed = !oneIn(3);
        world.story.add("removed " + former + (former.isDestroyed ? " for good" : ""));
        if (oneIn(2)) {
          world.endpoints.removeAll(former.peer(0).clientUrls());
          world.delisted.add(former);
        }
        enlist(world.add(oneIn(2) ? former.name : "n1"));
      }
      default -> {}
    }
    world.writeAt(first);
    if (trouble == Trouble.FORCE || oneIn(3)) {
      any(world.machines).running = Optional.empty();
      world.running().toList().forEach(world::writeAt);
    }
  }

  private void enlist(ModelMachine machine) {
    Peer peer = machine.peer(world.nextNumber());
    ModelMachine first = world.machines.getFirst();
    world.commit(first, holding -> holding.with(peer, MemberRow.Role.VOTER));
    machine.folders.put(
        ModelMachine.DATA,
        new ModelMachine.Folder(
            new WalMetadata(peer.id(), ModelWorld.FIRST_CLUSTER_ID), ModelWorld.holding(first)));
    machine.start();
    world.endpoints.addAll(peer.clientUrls());
    world.story.add("added " + machine);
  }

  void strike() {
    int carelessness = trouble == Trouble.MIXED ? any(List.of(5, 12, 100)) : 100;
    for (ModelMachine machine : world.living()) {
      switch (fate()) {
        case WIPED -> machine.wipe();
        case STARTS_EMPTY -> {
          machine.wipe();
          machine.start();
        }
        case DOWN -> machine.running = Optional.empty();
        case DESTROYED -> {
          if (world.living().size() > 1) {
            machine.wipe();
            machine.isDestroyed = true;
          }
        }
        case RUNS -> {}
      }
      machine.side = !isMild && oneIn(trouble == Trouble.MIXED ? 5 : 20) ? 1 : 0;
      machine.isLoaded = !isMild && oneIn(trouble == Trouble.EMPTY_STARTS ? 3 : 8);
      switch (random.nextInt(carelessness)) {
        case 0 -> machine.configuredData = ModelMachine.DATA.resolveSibling("dtaa");
        case 1 -> machine.configuredData = Path.of("/srv/etcd/data");
        case 2, 3 ->
            machine.configuredName =
                any(Stream.concat(
                            world.machines.stream(),
                            world.living().stream().filter(one -> one.running.isEmpty()))
                        .toList())
                    .name;
        default -> {}
      }
      world.story.add(
          machine
              + (machine.isDestroyed
                  ? " is destroyed"
                  : " on side "
                      + machine.side
                      + (machine.running.isPresent() ? " runs" : " is down")
                      + (machine.isLoaded ? ", loaded" : "")
                      + ", has "
                      + machine.folders.keySet()
                      + ", and calls itself "
                      + machine.configuredName
                      + " in "
                      + machine.configuredData));
    }
    suspect = any(world.living());
    switch (trouble) {
      case PATHS -> mistype();
      case KITS -> copyKit();
      case GROWTH -> cutOff();
      case FORCE -> forceOne();
      default -> {}
    }
  }

  /// It hits one of the machines that have something to lose.
  private void mistype() {
    suspect = holders().isEmpty() ? suspect : any(holders());
    suspect.configuredData =
        oneIn(3) ? ModelMachine.DATA.resolveSibling("dtaa") : Path.of("/srv/etcd/data");
    world.story.add(suspect + " looks for its member in " + suspect.configuredData);
  }

  private Fate fate() {
    if (trouble != Trouble.MIXED && !oneIn(8)) {
      return switch (trouble) {
        case PATHS -> oneIn(4) ? Fate.RUNS : Fate.DOWN;
        case GROWTH -> Fate.RUNS;
        case KITS -> isMild ? Fate.RUNS : Fate.DOWN;
        case EMPTY_STARTS -> oneIn(2) ? Fate.STARTS_EMPTY : Fate.DOWN;
        default -> Fate.DOWN;
      };
    }
    return switch (random.nextInt(isMild ? 16 : 8)) {
      case 0, 1 -> Fate.WIPED;
      case 2 -> Fate.STARTS_EMPTY;
      case 3, 4 -> Fate.DOWN;
      case 5 -> Fate.DESTROYED;
      default -> Fate.RUNS;
    };
  }

  private List<ModelMachine> holders() {
    return world.living().stream()
        .filter(one -> one.folders.containsKey(ModelMachine.DATA))
        .toList();
  }

  private void copyKit() {
    ModelMachine other = any(world.machines.stream().filter(one -> one != suspect).toList());
    suspect.wipe();
    suspect.configuredName = other.name;
    if (!oneIn(6)) {
      other.running = Optional.empty();
    }
    world.story.add(
        suspect
            + " is wiped, and has the kit of "
            + other
            + (other.running.isEmpty() ? ", which is down" : ""));
  }

  private void cutOff() {
    suspect = oneIn(4) ? suspect : world.living().getFirst();
    suspect.side = 1;
    if (!oneIn(4)) {
      suspect.wipe();
    }
    world.story.add(suspect + " is cut off, and has " + suspect.folders.keySet());
  }

  /// It is mostly one that is behind. The others may come back beside it, and it may stop again.
  private void forceOne() {
    if (!holders().isEmpty() && !oneIn(3)) {
      suspect =
          Collections.min(
              holders(),
              Comparator.comparingLong(one -> one.folders.get(ModelMachine.DATA).holding.index()));
    }
    suspect.running = Optional.empty();
    suspect.force();
    boolean doReturn = oneIn(2);
    for (ModelMachine machine : world.living()) {
      if (doReturn && !machine.folders.isEmpty()) {
        machine.start();
      }
    }
    world.running().filter(_ -> oneIn(2)).toList().forEach(world::writeAt);
    if (oneIn(doReturn ? 2 : 4)) {
      suspect.running = Optional.empty();
    }
    world.story.add(world.running().toList() + " run");
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}
