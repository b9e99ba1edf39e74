package io.fireweed.agent;

import io.fireweed.agent.maintenance.Maintenance;
import io.fireweed.agent.status.Coverage;
import io.fireweed.settings.MaintenanceSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Runs the [Maintenance] of one cluster, while the configuration asks for it.
final class MaintenanceLoop {
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  /// While etcd refuses writes, the rounds are shorter, so that the next member gets its turn
  /// sooner.
  private static final Duration PAUSE_WHEN_FULL = Duration.ofSeconds(10);

  private final LoopContext context;
  private final Runnable whenChanged;
  private final Worker worker = new Worker("maintenance", this::round, this::close);
  private final FailureTracker failing;
  private final MaintenanceStatus status;
  private volatile Optional<Open> open = Optional.empty();

  private record Open(ClusterSetup setup, Maintenance maintenance) {}

  /// @param context the cluster in its first repository
  /// @param whenChanged is run after the size of a db or an alarm of etcd has changed
  MaintenanceLoop(LoopContext context, Runnable whenChanged) {
    this.context = context;
    this.whenChanged = whenChanged;
    this.failing = new FailureTracker(context.log(), "maintenance");
    this.status = new MaintenanceStatus(context.log(), System::nanoTime);
  }

  /// Starts the loop if the settings ask for maintenance. Only the agent's main thread calls this.
  void start() {
    if (!context.settings().agent().maintenance().equals(MaintenanceSettings.OFF)) {
      worker.startOnce();
    }
  }

  void wake() {
    worker.wake();
  }

  void stop() {
    worker.stop();
  }

  /// Waits for the round to end, so that a running defragmentation can still release its turn.
  void awaitEnd(Duration limit) {
    boolean _ = worker.endsWithin(limit);
  }

  boolean isAlive() {
    return worker.isAlive();
  }

  /// {@return the cluster's status in one repository, as [MaintenanceStatus] changes it}
  Coverage into(Coverage coverage) {
    if (open.filter(one -> one.maintenance().isMemberPaused()).isPresent()) {
      status.notePausedMember();
    }
    return status.into(coverage);
  }

  private Duration round() {
    Setup setup = context.setup();
    if (!setup.captures()
        || setup.settings().agent().maintenance().equals(MaintenanceSettings.OFF)) {
      close();
      status.clear();
      return LONGEST_PAUSE;
    }
    Duration pause = LONGEST_PAUSE;
    try {
      Maintenance.Outcome outcome = opened(context.clusterSetup()).round();
      status.note(outcome);
      boolean _ = failing.succeeded();
      if (outcome.hasChanged()) {
        whenChanged.run();
      }
      pause = outcome.isFull() ? PAUSE_WHEN_FULL : LONGEST_PAUSE;
    } catch (IOException | RuntimeException failure) {
      failing.failed(failure);
    }
    return Collections.min(List.of(pause, setup.settings().schedule().every()));
  }

  private Maintenance opened(ClusterSetup setup) throws IOException {
    if (open.filter(one -> one.setup().equals(setup)).isEmpty()) {
      close();
      open =
          Optional.of(
              new Open(
                  setup, new Maintenance(setup.backup(), context.host().clock(), context.log())));
    }
    return open.orElseThrow().maintenance();
  }

  private void close() {
    Optional<Open> old = open;
    open = Optional.empty();
    try {
      if (old.isPresent()) {
        old.get().maintenance().close();
      }
    } catch (IOException | RuntimeException failure) {
      failing.failed(failure);
    }
  }
}
