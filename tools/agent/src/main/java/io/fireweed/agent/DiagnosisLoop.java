package io.fireweed.agent;

import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.DiagnosisWarning;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.host.Retry;
import io.fireweed.recovery.diagnosis.Survey;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Keeps the [DiagnosisWarning] up to date for a cluster that has a member on this machine.
///
/// When an alarm begins, the loop diagnoses the cluster at once, and then at growing intervals.
/// Without an alarm it asks the members only every few minutes. It then warns only if two diagnoses
/// in a row are the same, so that an ordinary restart causes no warning.
///
/// When an alarm ends, its diagnosis stays until the loop has checked it again, which it does at
/// once. Otherwise a member that is still down would be announced as resolved.
final class DiagnosisLoop {
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
  private static final Duration WHILE_WARNING = Duration.ofSeconds(30);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  private final LoopContext context;
  private final Supplier<Coverage> status;
  private final Worker worker = new Worker("diagnosis", this::round, () -> {});
  private final FailureTracker failing;
  private final Examiner examiner;
  private final LongSupplier nanoTime;
  private Retry pace = Retry.doubling(FIRST_PAUSE, LONGEST_PAUSE);
  private long dueNanos;
  private boolean hadAlarm;
  private Optional<EtcdWarning> lastFound = Optional.empty();
  private volatile Optional<EtcdWarning> warning = Optional.empty();

  /// Whether the warning was raised or confirmed without an alarm, and so does not depend on one.
  private boolean standsAlone;

  /// Finds out what is wrong with the cluster.
  interface Examiner {
    Optional<EtcdWarning> examine(boolean hasAlarm) throws IOException;
  }

  /// @param context the cluster in its first repository
  /// @param status supplies the cluster's status in that repository, and must be thread-safe
  DiagnosisLoop(LoopContext context, Supplier<Coverage> status) {
    this(context, status, hasAlarm -> examine(context, hasAlarm), System::nanoTime);
  }

  DiagnosisLoop(
      LoopContext context, Supplier<Coverage> status, Examiner examiner, LongSupplier nanoTime) {
    this.examiner = examiner;
    this.nanoTime = nanoTime;
    this.dueNanos = nanoTime.getAsLong() + LONGEST_PAUSE.toNanos();
    this.context = context;
    this.status = status;
    this.failing = new FailureTracker(context.log(), "the diagnosis");
  }

  /// Starts the loop if the agent backs up and the settings name a member. Only the agent's main
  /// thread calls this.
  void start() {
    if (context.setup().captures()
        && context.settings().forCluster(context.cluster()).member().isPresent()) {
      worker.startOnce();
    }
  }

  void stop() {
    worker.interrupt();
  }

  boolean isAlive() {
    return worker.isAlive();
  }

  Coverage into(Coverage coverage) {
    return DiagnosisWarning.into(coverage, warning);
  }

  /// Diagnoses the cluster if that is due, and returns the pause before the next round.
  Duration round() {
    try {
      boolean hasAlarm = DiagnosisWarning.isCalledFor(status.get());
      if (hasAlarm != hadAlarm) {
        hadAlarm = hasAlarm;
        pace = Retry.doubling(FIRST_PAUSE, LONGEST_PAUSE);
        dueNanos = nanoTime.getAsLong();
      }
      if (nanoTime.getAsLong() - dueNanos >= 0) {
        // Set in advance, so that a diagnosis that throws is not repeated every second.
        dueNanos = nanoTime.getAsLong() + WHILE_WARNING.toNanos();
        Duration pause = hasAlarm ? explainAlarm() : lookWithoutAlarm();
        dueNanos = nanoTime.getAsLong() + pause.toNanos();
        boolean _ = failing.succeeded();
      }
    } catch (IOException | RuntimeException failure) {
      if (!hadAlarm && !standsAlone) {
        warning = Optional.empty();
      }
      if (!worker.isStopping()) {
        failing.failed(failure);
      }
    }
    return ROUND;
  }

  private Duration explainAlarm() throws IOException {
    lastFound = examiner.examine(true);
    warning = lastFound;
    standsAlone &= warning.isPresent();
    Duration pause = pace.nextPause();
    return warning.isPresent() && pause.compareTo(WHILE_WARNING) > 0 ? WHILE_WARNING : pause;
  }

  private Duration lookWithoutAlarm() throws IOException {
    Optional<EtcdWarning> found = examiner.examine(false);
    warning = found.filter(one -> hasLasted(one, lastFound, standsAlone));
    standsAlone = warning.isPresent();
    lastFound = found;
    return standsAlone ? WHILE_WARNING : LONGEST_PAUSE;
  }

  /// {@return whether a diagnosis without an alarm deserves a warning} It must equal the diagnosis
  /// before it, because a rolling restart may have a different member down each time. A warning
  /// that stands without an alarm changes to the new diagnosis at once.
  static boolean hasLasted(EtcdWarning found, Optional<EtcdWarning> before, boolean isWarning) {
    return isWarning || before.map(EtcdWarning::text).equals(Optional.of(found.text()));
  }

  private static Optional<EtcdWarning> examine(LoopContext context, boolean hasAlarm)
      throws IOException {
    try (OpenRepository open = context.open(Persistence.NONE)) {
      Optional<Survey> survey =
          DiagnosisWarning.findSurvey(
              context.clusterSetup().backup(), open.repository(), context.now());
      return survey.isEmpty() || (!hasAlarm && survey.get().doesEveryVoterAnswer())
          ? Optional.empty()
          : DiagnosisWarning.find(survey.get());
    }
  }
}
