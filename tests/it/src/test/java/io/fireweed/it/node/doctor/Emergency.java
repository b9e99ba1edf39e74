package io.fireweed.it.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.EtcdClient;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Room;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.SilentPorts;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.repository.KitText;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A backed-up cluster, and what has happened to it. This is the truth that a [Reader] knows of the
/// machines, by which it decides the conditions of printed steps.
final class Emergency implements AutoCloseable {
  /// The prefix of the keys that are deleted by mistake.
  static final String SHOP = "/shop/";

  final Site site;
  final Random random;

  /// The machine on which each member is to run in the end, by its name.
  final SortedMap<String, Box> machines = new TreeMap<>();

  /// The members whose old machines are switched off for good.
  final Set<String> gone = new TreeSet<>();

  /// The members that cannot start from their disks.
  final Set<String> withoutData = new TreeSet<>();

  final Path kit;

  private final boolean learnsMembers;
  private final List<SilentPorts> silenced = new ArrayList<>();

  /// The machines in a random order. An accident of one machine happens to the first.
  private final List<Box> all;

  /// What can happen, with the smallest cluster that it can happen to.
  enum Accident {
    MEMBERS_STOPPED(3),
    QUORUM_STOPPED(1),
    MEMBER_HANGS(3),
    MEMBER_UNSTARTED(1),
    DISKS_LOST(3),
    DISK_DAMAGED(3),
    QUORUM_LOST(1),
    MACHINES_GONE(3),
    MOST_MACHINES_GONE(1),
    ALL_MACHINES_GONE(1),
    RECOVERY_INTERRUPTED(3),
    RECOVERY_MISSED(3),
    STARTED_EMPTY(1),
    DB_FULL(1),
    DISK_FULL(1),
    ETCD_TOO_OLD(1),
    KEYS_DELETED(1),
    REINSTALLED(1),
    WRONG_PASSWORD(1);

    private final int smallest;

    Accident(int smallest) {
      this.smallest = smallest;
    }

    int drawSize(Random random) {
      List<Integer> sizes = Stream.of(1, 3, 3, 5).filter(size -> size >= smallest).toList();
      return sizes.get(random.nextInt(sizes.size()));
    }
  }

  /// @param site has three machines on which nothing runs yet
  Emergency(Site site, Accident accident, Random random) throws IOException {
    this.site = site;
    this.random = random;
    this.learnsMembers = random.nextBoolean();
    this.kit = site.folder.resolve("kit");
    site.size = accident.drawSize(random);
    for (int number = 4; number <= site.size; number++) {
      site.add("m" + number);
    }
    site.all().forEach(box -> machines.put(box.name, box));
    this.all = new ArrayList<>(site.all());
    Collections.shuffle(all, random);
    prepareFor(accident);
    site.etcdFlags = "--bcrypt-cost 4 --quota-backend-bytes=" + (4 << 20);
    site.clusterSettings = learnsMembers ? ", learn-members: on" : "";
    machines.values().forEach(this::listMachines);
    site.all().getFirst().fireweed("init --encrypt --output " + kit).ends(0);
    site.settings = RecoveryKit.keysIn(List.of(KitText.read(kit))).yaml();
    site.begin();
    site.all().forEach(site::backup);
  }

  private void prepareFor(Accident accident) throws IOException {
    Box first = all.getFirst();
    switch (accident) {
      case DISK_FULL -> first.mount(first.data.getParent(), 512L << 20);
      case ETCD_TOO_OLD -> all.forEach(box -> box.kind = Kind.GO_3_7);
      case KEYS_DELETED -> first.settings = "pins: {deletes: 20}";
      case REINSTALLED -> first.settings = "files: [fireweed.yaml]";
      default -> {}
    }
  }

  /// Writes the present machines into the configuration of one of them.
  void listMachines(Box box) {
    box.listed = Optional.of(learnsMembers ? List.of(box) : List.copyOf(machines.values()));
  }

  int majority() {
    return site.size / 2 + 1;
  }

  void happen(Accident accident) throws IOException {
    List<Box> few = all.subList(0, 1 + random.nextInt(Math.max(1, site.size / 2)));
    List<Box> most = all.subList(0, majority() + random.nextInt(site.size - majority() + 1));
    Box first = all.getFirst();
    Box last = all.getLast();
    site.write("newer");
    switch (accident) {
      case MEMBERS_STOPPED -> site.kill(few);
      case QUORUM_STOPPED -> site.kill(most);
      case MEMBER_HANGS -> first.signal("STOP");
      case MEMBER_UNSTARTED -> addMemberByMistake(last);
      case DISKS_LOST -> loseDisks(few);
      case DISK_DAMAGED -> {
        first.kill();
        Files.writeString(first.db(), "x".repeat(1 << 15));
        withoutData.add(first.name);
      }
      case QUORUM_LOST -> loseDisks(most);
      case MACHINES_GONE -> loseMachines(few);
      case MOST_MACHINES_GONE -> loseMachines(all.subList(0, majority()));
      case ALL_MACHINES_GONE -> loseMachines(all);
      case RECOVERY_INTERRUPTED -> {
        loseDisks(most);
        site.awaitStaleBackup();
        last.node("recover -i " + kit).says("] waiting for ").abandon();
      }
      case RECOVERY_MISSED -> recoverWithout(few);
      case STARTED_EMPTY -> {
        loseDisks(all);
        all.forEach(Box::start);
        all.forEach(Box::header);
      }
      case DB_FULL -> fillDb(last);
      case DISK_FULL -> fillDisk(first);
      case ETCD_TOO_OLD -> {
        first.kill();
        first.kind = Kind.GO_3_6;
      }
      case KEYS_DELETED -> deleteManyKeys(first);
      case REINSTALLED -> {
        loseDisks(List.of(first));
        Files.delete(first.configure());
        new LocalDisk().deleteTree(first.home.resolve("work"));
        first.hasConfiguration = false;
      }
      case WRONG_PASSWORD -> {
        last.addUser("root");
        last.etcdctl("user grant-role root root").requireSuccess();
        last.etcdctl("auth enable").requireSuccess();
        site.clusterSettings += ", user: root, password: " + Site.PASSWORD;
      }
    }
    site.awaitStaleBackup();
  }

  /// The last write is backed up first if no disk will keep it.
  private void loseDisks(List<Box> lost) {
    if (lost.size() == site.size) {
      site.backup();
    }
    site.lose(lost.toArray(Box[]::new));
    lost.forEach(box -> withoutData.add(box.name));
  }

  /// The replacements have either the old addresses or new ones, and no files of Fireweed but their
  /// configurations.
  private void loseMachines(List<Box> lost) throws IOException {
    loseDisks(lost);
    if (random.nextInt(4) > 0) {
      moveToNewMachines(lost);
      return;
    }
    for (Box box : lost) {
      new LocalDisk().deleteTree(box.home.resolve("work"));
    }
  }

  private void moveToNewMachines(List<Box> lost) throws IOException {
    silenced.add(new SilentPorts(lost.toArray(Box[]::new)));
    for (Box old : lost) {
      Box fresh = site.add(old.name);
      fresh.founding = Optional.of(List.of(fresh));
      fresh.startWords =
          " --name %s --listen-peer-urls %s --initial-advertise-peer-urls %<s"
              .formatted(fresh.name, fresh.peerUrl);
      machines.put(old.name, fresh);
      gone.add(old.name);
    }
    gone.stream().map(machines::get).forEach(this::listMachines);
  }

  private void recoverWithout(List<Box> absent) throws IOException {
    site.kill(site.all());
    site.awaitStaleBackup();
    String names = absent.stream().map(box -> box.name).collect(Collectors.joining(","));
    site.onEach(
        site.all().stream().filter(box -> !absent.contains(box)).toList(),
        "recover --lost %s --without %<s -i %s".formatted(names, kit),
        0);
    absent.forEach(box -> withoutData.add(box.name));
    if (random.nextBoolean()) {
      moveToNewMachines(absent);
    }
  }

  private void addMemberByMistake(Box box) throws IOException {
    String url = site.add("m9").peerUrl;
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> box.etcdctl("member add m9 --peer-urls " + url).exitCode() == 0);
    if (site.size == 1) {
      Eventually.within(
          Site.PATIENCE,
          site::lastWords,
          () -> box.ask(client -> client.status(box.endpoint())).getLeader() == 0);
    }
  }

  private void fillDb(Box box) {
    Bytes large = Bytes.of(new byte[100_000]);
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> {
          if (box.ask(EtcdClient::alarms).isEmpty()) {
            box.askOnce(client -> client.put(Bytes.ofUtf8("filler"), large));
            return false;
          }
          return true;
        });
    box.delete("filler");
    site.all().forEach(Box::header);
  }

  /// The preallocated WAL file is deleted first, because etcd could start in its space.
  private void fillDisk(Box box) throws IOException {
    box.kill();
    Site.run("find", box.walDir(), "-name", "*.tmp", "-delete");
    Site.run("fallocate", "-l", Room.freeBytes(box.data) - (1 << 20), filler(box));
  }

  private static Path filler(Box box) {
    return box.data.resolveSibling("filler");
  }

  private void deleteManyKeys(Box box) throws IOException {
    for (int i = 0; i < 30; i++) {
      box.put(SHOP + i);
      site.acknowledged.put(SHOP + i, "v");
    }
    try (RunningAgent agent = box.agent()) {
      agent.awaitWatching(box.header().getRevision());
      box.etcdctl("del --prefix " + SHOP).requireSuccess();
      agent.await(coverage -> coverage.pinCount() > 0);
    }
    site.all().forEach(site::backup);
  }

  /// {@return whether the application lacks the keys that were deleted by mistake}
  boolean lacksKeys() {
    return !all.getFirst().keys().containsKey(SHOP + 0);
  }

  /// Does what a step without a command says.
  void mend(Box box, String action) throws IOException {
    if (action.startsWith("correct the password")) {
      site.clusterSettings = site.clusterSettings.replace(Site.PASSWORD, "x");
    } else if (action.startsWith("free some space")) {
      Files.delete(filler(box));
    } else if (action.equals("install etcd 3.7 again")) {
      box.kind = Kind.GO_3_7;
    } else {
      assertThat(action).as("a step without a command").startsWith("check the power");
    }
  }

  /// {@return what runs, which disks have data, the plans, and what was mended by hand}
  String state() throws IOException {
    return machines.values().stream()
            .map(box ->
                List.of(
                    box.findPid(),
                    box.kind,
                    Files.exists(box.walDir()),
                    Files.exists(filler(box)),
                    box.hasConfiguration))
            .toList()
        + " "
        + site.plans().all().stream().map(plan -> plan.state(site.now())).toList()
        + site.clusterSettings;
  }

  @Override
  public void close() throws IOException {
    for (SilentPorts ports : silenced) {
      ports.close();
    }
  }

  @Override
  public String toString() {
    return "%d members, %s gone, %s without data, learn-members %s"
        .formatted(site.size, gone, withoutData, learnsMembers ? "on" : "off");
  }
}
