package io.fireweed.agent.maintenance;

import io.fireweed.agent.maintenance.KubernetesRelief.Stage;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.MemberNames;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.settings.MaintenanceSettings;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Persistence;
import io.fireweed.store.open.Stores;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// One agent's maintenance of one cluster. It is created again when the settings change. One thread
/// runs its rounds.
public final class Maintenance implements Closeable {
  private final MachineBackup backup;
  private final MaintenanceSettings settings;
  private final InstantSource clock;
  private final Consumer<String> log;
  private final Repository first;
  private final LiveMembers members;
  private final DefragTurns turns;
  private final Preconditions preconditions;
  private final Optional<Defragmenter> defragmenter;
  private final KubernetesRelief relief;
  private final SavingMachines machines = new SavingMachines(System::nanoTime);
  private long compactionDueNanos = System.nanoTime();
  private volatile boolean isOtherPaused;

  /// The parts of a round, in their order.
  public enum Task {
    COMPACT("compaction"),
    DEFRAGMENT("defragmentation"),
    DISARM("disarming NOSPACE");

    private final String noun;

    Task(String noun) {
      this.noun = noun;
    }
  }

  /// @param obstacles for each task that was due and was not done, the reason
  /// @param isFull whether the cluster had a NOSPACE alarm
  /// @param hasChanged whether a db's size or an alarm has changed, which the next backup run
  ///   records
  public record Outcome(Map<Task, Finding> obstacles, boolean isFull, boolean hasChanged) {}

  private interface Work {
    /// {@return whether the task has changed the cluster}
    boolean run() throws IOException;
  }

  /// @param log receives a line for each change to the cluster
  public Maintenance(MachineBackup backup, InstantSource clock, Consumer<String> log)
      throws IOException {
    this.backup = backup;
    this.settings = backup.settings().agent().maintenance();
    this.clock = clock;
    this.log = log;
    this.first = open(backup.settings(), backup.settings().repository());
    this.members = new LiveMembers(backup.cluster().client(), this::findQuotaBytes);
    this.relief = new KubernetesRelief(backup.settings().schedule().every(), System::nanoTime);
    this.turns = new DefragTurns(first.store(), backup.cluster().name(), System::nanoTime);
    this.preconditions = new Preconditions(backup, first, clock);
    this.defragmenter =
        settings
            .defragment()
            .map(rule -> new Defragmenter(rule, members, turns, preconditions, clock, log));
  }

  /// Runs the tasks that are due. A blocked task does not keep the others from running.
  ///
  /// @throws Fault if the cluster does not answer
  public Outcome round() throws IOException {
    ClusterState before = look();
    Map<Task, Finding> obstacles = new EnumMap<>(Task.class);
    Stage stage =
        relief.after(
            before, () -> settings.compactsKubernetes() && members.hasKey(KubernetesRelief.KEY));
    ClusterState compacted =
        attempt(Task.COMPACT, () -> compact(before, stage), obstacles) ? look() : before;
    boolean awaitsCompaction =
        stage == Stage.BEFORE_FIRST
            && !before.voters().stream()
                .allMatch(ClusterState.MemberState::wouldHaveRoomIfDefragmented);
    boolean hasDefragmented =
        attempt(
            Task.DEFRAGMENT,
            () ->
                defragmenter.isPresent() && !awaitsCompaction && defragmenter.get().run(compacted),
            obstacles);
    ClusterState after = hasDefragmented ? look() : compacted;
    boolean hasDisarmed = attempt(Task.DISARM, () -> disarm(after, stage), obstacles);
    return new Outcome(obstacles, after.isFull(), hasDefragmented || hasDisarmed);
  }

  /// {@return whether a member is not answering because an agent defragments it} Any thread may
  /// call this.
  public boolean isMemberPaused() {
    return isOtherPaused || members.isDefragmenting();
  }

  private ClusterState look() throws IOException {
    boolean isHealthy = false;
    try {
      ClusterState cluster = members.look();
      isHealthy = cluster.unhealthy().isEmpty();
      return cluster;
    } finally {
      isOtherPaused = !isHealthy && defragmenter.isPresent() && isTurnTaken();
    }
  }

  private boolean isTurnTaken() {
    try {
      turns.refresh();
      return turns.isTaken();
    } catch (Fault | IOException unread) {
      // Without a claim in sight, the silent member is not excused and its alarms are shown.
      return false;
    }
  }

  private Optional<Long> findQuotaBytes(long clusterId, long member) {
    try {
      List<Head> heads =
          preconditions.read(first).folders().stream()
              .flatMap(folder -> folder.head().stream())
              .toList();
      return new NotedQuotas(heads, clock.instant())
          .findBytes(clusterId, member)
          .or(backup.cluster()::quotaBytes);
    } catch (Fault | IOException unread) {
      return backup.cluster().quotaBytes();
    }
  }

  private static boolean attempt(Task task, Work work, Map<Task, Finding> obstacles) {
    try {
      return work.run();
    } catch (Fault | IOException reason) {
      Finding found =
          Finding.of(reason, Code.MAINTENANCE_BLOCKED, "the agent tries again by itself");
      obstacles.put(task, found.withMessage(task.noun + " waits: " + found.message()));
      return false;
    }
  }

  private boolean compact(ClusterState cluster, Stage stage) throws IOException {
    if (stage == Stage.BEFORE_FIRST) {
      throw new RefusedException(
          "Kubernetes cannot compact during NOSPACE, so the agents do when the alarm has lasted for two backup runs");
    }
    Optional<Duration> age =
        stage == Stage.DUE ? Optional.of(Duration.ZERO) : settings.compactAfter();
    if (age.isEmpty()
        || cluster.revision() - 1 <= cluster.compactRevision()
        || (System.nanoTime() - compactionDueNanos < 0 && !cluster.isFull())) {
      return false;
    }
    cluster.requireIntact();
    Compactor compactor = new Compactor(age.get(), backup.settings().schedule().every());
    Compactor.Choice choice;
    try {
      choice = choose(compactor, cluster);
    } catch (Fault | IOException failure) {
      machines.forget();
      throw failure;
    }
    boolean hasCompacted = false;
    if (choice.revision().isPresent()) {
      preconditions.requireNoRecovery();
      hasCompacted = members.compact(choice.revision().get());
      if (hasCompacted) {
        log.accept("compacted up to revision " + choice.revision().get());
      }
    }
    if (choice.laggard().isPresent()) {
      Compactor.Saved laggard = choice.laggard().get();
      throw new RefusedException(
          "the machine "
              + laggard.machine()
              + " has saved only up to revision "
              + laggard.revision()
              + " in "
              + laggard.repository(),
          Advice.of("repair or stop the backups of that machine; see: ")
              .run("fireweed points REPO"));
    }
    compactionDueNanos = System.nanoTime() + compactor.step().toNanos();
    return hasCompacted;
  }

  private Compactor.Choice choose(Compactor compactor, ClusterState cluster) throws IOException {
    Instant now = clock.instant();
    Catalog catalog = preconditions.read(first).withLast(compactor.age().plus(compactor.step()));
    Folder own = preconditions.requireCurrent(catalog, cluster);
    List<Compactor.Saved> saved = new ArrayList<>(machines.in(catalog, cluster, now));
    if (backup.settings().second().isPresent()) {
      Repository second = open(backup.settings(), backup.settings().second().get());
      try (ObjectStore _ = second.store()) {
        Catalog other = preconditions.read(second);
        Folder _ = preconditions.requireCurrent(other, cluster);
        saved.addAll(machines.in(other, cluster, now));
      }
    }
    return compactor.choose(
        Compactor.revisionsIn(own.data()), saved, cluster.compactRevision(), now);
  }

  private boolean disarm(ClusterState cluster, Stage stage) {
    if (!settings.disarms() || !cluster.isFull()) {
      return false;
    }
    cluster.requireHealthy();
    cluster.requireRoom(
        settings.compactAfter().isEmpty() && stage == Stage.NOT_NEEDED
            ? Advice.of(
                "the agents do not compact this cluster; to let them discard old revisions, set maintenance.compact-after")
            : EtcdWarning.NOSPACE_HINT);
    MemberNames names =
        new MemberNames(
            cluster.members().stream()
                .collect(
                    Collectors.toMap(
                        ClusterState.MemberState::id, ClusterState.MemberState::name)));
    members.disarm(id -> log.accept("disarmed NOSPACE of member " + names.title(id)));
    return true;
  }

  private static Repository open(Settings all, String location) throws IOException {
    return new Repository(Stores.open(location, all.environment(), Persistence.NONE), all.keys());
  }

  @Override
  public void close() throws IOException {
    members.close();
    first.store().close();
  }
}
