package io.fireweed.cli.fireweed;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.ContinuousCapture;
import io.fireweed.backup.fetch.watch.SharedWatch;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.backup.job.MachineCheck;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.backup.state.agent.SnapshotSlots;
import io.fireweed.fixtures.Eventually;
import io.fireweed.host.Progress;
import io.fireweed.settings.AgentSettings;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// An agent's capture whose steps and ticks a test makes one by one, by the clock of a [BackedUp].
final class TickingMachine implements AutoCloseable {
  private static final Duration NEVER = Duration.ofDays(10_000);

  private final BackedUp repo;
  private final RecordedCluster etcd;
  private final ObjectStore store;
  private final ContinuousCapture capture;
  private String history = "";
  private boolean isKilled;

  TickingMachine(BackedUp repo, RecordedCluster etcd, String machine, Duration clockError)
      throws IOException {
    this.repo = repo;
    this.etcd = etcd;
    this.store = Stores.open(repo.root.toString(), Map.of());
    InstantSource clock = () -> repo.now.plus(clockError);
    this.capture =
        new ContinuousCapture(
            new BackupJob(
                new Repository(store, repo.keys),
                new Settings.Cluster(repo.cluster, etcd.options()),
                machine.split("/")[0],
                Path.of(repo.root + ".work", machine),
                new Settings.Schedule(Duration.ofSeconds(30), NEVER, NEVER),
                Optional.empty(),
                FileSelection.NONE,
                BackupJob.Scope.WHAT_IS_DUE,
                MachineCheck.NONE,
                RecoveryRecords.NOTHING),
            AgentSettings.USUAL,
            new SharedWatch(clock, _ -> {}),
            SnapshotSlots.User.alone(),
            clock,
            Progress.NONE);
  }

  String history() {
    return history;
  }

  /// Stores a segment, or what else is needed, a second later.
  TickingMachine step() throws IOException {
    return step(BackupJob.Scope.WHAT_IS_DUE);
  }

  TickingMachine step(BackupJob.Scope scope) throws IOException {
    repo.now = repo.now.plusSeconds(1);
    history = capture.step(scope).history();
    return this;
  }

  /// Takes a step, and {@return what it has to tell}
  BackupReport report() throws IOException {
    repo.now = repo.now.plusSeconds(1);
    return capture.step(BackupJob.Scope.WHAT_IS_DUE);
  }

  /// For each count, writes so many revisions a second later, and stores them as a tick.
  TickingMachine write(int... counts) {
    for (int count : counts) {
      repo.now = repo.now.plusSeconds(1);
      etcd.write(count);
      tick();
    }
    return this;
  }

  /// Stores what the cluster has, whoever has the claim.
  TickingMachine tick() {
    return tickBy(capture::tickForTheLastTime);
  }

  /// The same as the writer of the ticks, which leaves its claim in the store.
  TickingMachine tickWithClaim() {
    return tickBy(capture::tick);
  }

  void await(Predicate<ContinuousCapture.Standing> condition) {
    Eventually.within(
        Duration.ofMinutes(2),
        () -> capture.standing().toString(),
        () -> condition.test(capture.standing()));
  }

  /// Does what the agent does twice a second.
  void tickOnce() throws IOException {
    capture.tick();
  }

  private interface Ticking {
    void run() throws IOException;
  }

  private TickingMachine tickBy(Ticking ticking) {
    Eventually.within(
        Duration.ofMinutes(2),
        () -> "a tick up to revision " + etcd.revision() + ": " + capture.standing(),
        () -> {
          if (capture.standing().seenRevision() >= etcd.revision()) {
            ticking.run();
          }
          return capture.standing().revision() >= etcd.revision();
        });
    return this;
  }

  /// Stores nothing more, as after a kill.
  @Override
  public void close() throws IOException {
    if (!isKilled) {
      isKilled = true;
      try (store) {
        capture.close();
      }
    }
  }
}
