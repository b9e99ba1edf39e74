package io.fireweed.agent;

import io.fireweed.agent.request.Answers;
import io.fireweed.agent.request.Mailbox;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.CaptureFacts;
import io.fireweed.agent.status.Coverage;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.backup.ContinuousCapture;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.backup.state.agent.SnapshotSlots;
import io.fireweed.backup.state.agent.UserWatch;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.WatchedStore;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/// Drives the [ContinuousCapture] of one cluster and repository. A step is one backup run. It runs
/// every `backup.every`, and at once when the watch has ended or a command asks for a backup.
/// Between the steps, a second thread stores ticks. A third thread copies new revisions to the
/// local spool while the store does not answer, and a fourth looks for changes of users.
final class CaptureLoop {
  /// How long the members of a recovered cluster may take to start, one after the other.
  private static final Duration MEMBERS_START_TIME = Duration.ofMinutes(2);

  /// The first pause before a step that has to open the watch again. It can be short, because the
  /// step itself waits for the cluster.
  private static final Duration FIRST_RETRY = Duration.ofMillis(100);

  private static final Duration LONGEST_RETRY = Duration.ofSeconds(4);

  private static final Duration LAST_TICK_LIMIT = Duration.ofSeconds(8);

  /// When the store has not answered for this long, new revisions are copied to the spool. That
  /// raises no alarm.
  private static final Duration STORE_SILENCE = Duration.ofSeconds(2);

  private static final Duration SILENCE_CHECK = Duration.ofMillis(400);

  /// An agent that is stopping waits this long for a store that does not answer. It needs the rest
  /// of its time to write a segment to the spool.
  private static final Duration STORE_WAIT_WHEN_STOPPING = Duration.ofSeconds(10);

  /// With the looks at a change that is under way, and the run itself, a change of users is
  /// recorded within 5 seconds.
  private static final Duration USERS_CHECK = Duration.ofSeconds(2);

  private static final Duration CHANGING_USERS_CHECK = Duration.ofMillis(400);

  private final LoopContext context;
  private final RepositoryLoop repositoryLoop;
  private final Worker steps = new Worker("steps", this::takeTurn, this::finish);
  private final RunTurns turns = new RunTurns(System::nanoTime);
  private final Worker users = new Worker("users", this::lookAtUsers, () -> {});
  private final TickPace pace = new TickPace(System.nanoTime());
  private final Worker ticks = new Worker("ticks", this::tick, this::tickForTheLastTime);
  private final Worker copies = new Worker("copies", this::copyIfSilent, this::copyUntilTheEnd);
  private final Queue<Mailbox.Letter> letters = new ConcurrentLinkedQueue<>();
  private final FirstStep firstStep = new FirstStep(System::nanoTime);
  private final FailureTracker stepping;
  private final FailureTracker ticking;
  private final FailureTracker copying;
  private final CaptureAlarms alarms;
  private volatile Optional<Open> open = Optional.empty();

  /// The state of the previous capture. It is reported until the new capture has a state of its
  /// own.
  private volatile Optional<ContinuousCapture.Standing> previousStanding = Optional.empty();

  private Retry retry = Retry.doubling(FIRST_RETRY, LONGEST_RETRY);
  private long lastStepNanos = System.nanoTime();
  private long wokenNanos = System.nanoTime() - LONGEST_RETRY.toNanos();

  private record Open(ClusterSetup setup, WatchedStore store, ContinuousCapture capture) {}

  CaptureLoop(LoopContext context, RepositoryLoop repositoryLoop) {
    this.context = context;
    this.repositoryLoop = repositoryLoop;
    this.stepping = new FailureTracker(context.log(), "the backup");
    this.ticking = new FailureTracker(context.log(), "a temporary increment");
    this.copying = new FailureTracker(context.log(), "copying new revisions to the spool");
    this.alarms = new CaptureAlarms(stepping, ticking, firstStep, System::nanoTime);
  }

  void start() {
    steps.start();
    ticks.start();
    copies.start();
    users.start();
  }

  void wake() {
    turns.wantRun();
    steps.wake();
  }

  void answer(Mailbox.Letter letter) {
    letters.add(letter);
    wake();
  }

  private Duration takeTurn() {
    boolean needsRun =
        switch (turns.next(context.settings().schedule().every())) {
          case RUN -> true;
          case RECORD_USERS -> !hasRecordedUsers();
          case WAIT -> false;
        };
    if (needsRun) {
      long start = System.nanoTime();
      // An agent's very first snapshot does not delay the snapshot for a change of users.
      boolean hasRun = standing().flatMap(ContinuousCapture.Standing::head).isPresent();
      turns.scheduleIn(step());
      if (hasRun && open.filter(one -> one.capture().hasTakenSnapshot()).isPresent()) {
        turns.noteSnapshot(start);
      }
    }
    return turns.untilDue();
  }

  private boolean hasRecordedUsers() {
    try {
      return open.isPresent() && open.get().capture().recordUsers();
    } catch (IOException | RuntimeException failure) {
      // The backup run that follows tries again, and reports the failure if it lasts.
      return false;
    }
  }

  private Duration lookAtUsers() {
    Optional<Open> now = open;
    if (now.isEmpty() || context.settings().schedule().every().compareTo(USERS_CHECK) <= 0) {
      return USERS_CHECK;
    }
    try {
      UserWatch.Result result = now.get().capture().lookAtUsers();
      if (result == UserWatch.Result.CHANGED) {
        turns.noteChangedUsers();
        steps.wake();
      }
      return result == UserWatch.Result.CHANGING ? CHANGING_USERS_CHECK : USERS_CHECK;
    } catch (IOException | RuntimeException failure) {
      // A member that is gone, or refuses the login, ends the watch too. That starts a backup run,
      // which reads the users and reports its own failure.
      return USERS_CHECK;
    }
  }

  private Duration step() {
    long start = System.nanoTime();
    List<Mailbox.Letter> asked =
        Stream.generate(letters::poll).takeWhile(Objects::nonNull).toList();
    Duration every = context.settings().schedule().every();
    boolean mayBeTemporary = true;
    boolean hasFailedWithSnapshot = false;
    try {
      ContinuousCapture capture = opened();
      ContinuousCapture.Standing before = capture.standing();
      // Back off if the watch keeps ending, or each end would start another backup run at once.
      if (before.isWatching() || start - lastStepNanos > CaptureAlarms.GRACE.toNanos()) {
        retry = Retry.doubling(FIRST_RETRY, LONGEST_RETRY);
      } else if (before.head().isPresent() && asked.isEmpty()) {
        Waiting.pause(retry.nextPause());
      }
      lastStepNanos = start;
      BackupReport report =
          capture.step(
              asked.stream().anyMatch(letter -> letter.request() == Mailbox.Request.SAVE)
                  ? BackupJob.Scope.WITH_BASE
                  : BackupJob.Scope.WHAT_IS_DUE);
      noteReport(report, before, capture.standing());
      alarms.noteSpoolsSetAside(capture.asides());
      Label answer = Answers.of(report, context.clusterSetup().cluster().client());
      asked.forEach(letter -> letter.answer().accept(answer));
    } catch (IOException | RuntimeException failure) {
      noteFailure(failure);
      asked.forEach(letter -> letter.answer().accept(Answers.of(failure)));
      // After a recovery, the first member contradicts the backups until the others answer too.
      mayBeTemporary =
          failure instanceof UnavailableException
              || (failure instanceof CorruptException
                  && stepping.findLasting(MEMBERS_START_TIME).isEmpty());
      hasFailedWithSnapshot = open.filter(one -> one.capture().hasTakenSnapshot()).isPresent();
    }
    open.ifPresent(one -> one.capture().takeBursts().forEach(repositoryLoop::pin));
    Optional<ContinuousCapture.Standing> now = standing();
    boolean isStoreUnreachable =
        now.filter(one -> one.store() != ContinuousCapture.Store.THERE).isPresent();
    boolean lacksWatch = now.filter(ContinuousCapture.Standing::isWatching).isEmpty();
    firstStep.ended();
    Duration pause = context.untilNextRound(every, start).minusNanos(System.nanoTime() - start);
    if (hasFailedWithSnapshot) {
      return every;
    }
    return isStoreUnreachable || (lacksWatch && mayBeTemporary)
        ? Collections.min(
            List.of(every, isStoreUnreachable ? LONGEST_RETRY : Duration.ofSeconds(1)))
        : pause;
  }

  /// {@return the capture, which is opened again if the settings have changed}
  private ContinuousCapture opened() throws IOException {
    ClusterSetup setup = context.clusterSetup();
    if (open.filter(one -> one.setup().equals(setup)).isEmpty()) {
      MachineBackup backup = setup.backup();
      WatchedStore store = new WatchedStore(backup.open(context.location(), context.log()));
      try {
        finishQuietly();
        close();
        open =
            Optional.of(
                new Open(
                    setup,
                    store,
                    new ContinuousCapture(
                        backup.job(context.location(), store, BackupJob.Scope.WHAT_IS_DUE),
                        setup.shared().settings().agent(),
                        setup.watch(),
                        new SnapshotSlots.User(context.destination().slots(), steps::isStopping),
                        context.host().clock(),
                        (_, _, _, _) -> firstStep.noteProgress())));
      } catch (IOException | RuntimeException failure) {
        store.close();
        throw failure;
      }
    }
    return open.orElseThrow().capture();
  }

  /// Stores what the old capture's watch has delivered, so that the new capture need not fetch
  /// those revisions again.
  private void finishQuietly() {
    try {
      if (open.isPresent()) {
        storeOrSpool(open.get());
      }
    } catch (Fault | IOException outdated) {
      // The old credentials may no longer be valid. The new capture then fetches the revisions.
    }
  }

  private void close() throws IOException {
    Optional<Open> old = open;
    previousStanding = standing();
    old.ifPresent(one -> one.capture().takeBursts().forEach(repositoryLoop::pin));
    open = Optional.empty();
    if (old.isPresent()) {
      try (ObjectStore _ = old.get().store()) {
        old.get().capture().close();
      }
    }
  }

  private void noteReport(
      BackupReport report, ContinuousCapture.Standing before, ContinuousCapture.Standing after) {
    boolean hadFailed = stepping.succeeded();
    report.notes().forEach(text -> context.log().accept(Advice.of("note: ").and(text)));
    if (!before.isWatching() || report.base().isPresent()) {
      context
          .log()
          .accept(
              "saved up to revision "
                  + report.revision()
                  + (report.isProven() ? ", confirmed" : "")
                  + (after.isWatching() ? "; watching" : ""));
    }
    boolean hadProblems = alarms.hasProblems();
    if (!before.head().map(Head::witnessed).equals(after.head().map(Head::witnessed))) {
      alarms.noteStepWithWitness(report.problems());
    } else {
      alarms.noteStep(report.problems());
    }
    if (hadFailed
        || !report.notes().isEmpty()
        || report.base().isPresent()
        || hadProblems != alarms.hasProblems()
        || !before.head().map(Head::alarms).equals(after.head().map(Head::alarms))) {
      repositoryLoop.wake();
    }
  }

  private Duration tick() {
    long start = System.nanoTime();
    Optional<Duration> every = context.settings().agent().tick();
    Optional<Open> now = every.isPresent() ? open : Optional.empty();
    long storedBytes = 0;
    try {
      if (now.isPresent()) {
        storedBytes = now.get().capture().tick();
      }
      boolean _ =
          ticking.succeeded(
              now.filter(one -> one.capture().isSpooling()).isPresent()
                  ? ", but only into the spool"
                  : "");
    } catch (IOException | RuntimeException failure) {
      if (now.equals(open)) {
        ticking.failed(failure);
      }
      // Start a step, which finds out whether the store is unreachable and then uses the spool.
      if (start - wokenNanos > LONGEST_RETRY.toNanos()
          && !(failure instanceof RefusedException
              && ticking.findLasting(CaptureAlarms.GRACE).isPresent())) {
        wokenNanos = start;
        wake();
      }
    }
    return pace.intervalAfter(start, storedBytes, every.orElse(LONGEST_RETRY))
        .minusNanos(System.nanoTime() - start);
  }

  private void tickForTheLastTime() {
    Optional<Open> now = open;
    try {
      if (now.isPresent() && context.settings().agent().tick().isPresent()) {
        now.get().capture().tickForTheLastTime();
      }
    } catch (IOException | RuntimeException failure) {
      ticking.failed(failure);
    }
  }

  private Duration copyIfSilent() {
    Optional<Open> now = open;
    try {
      if (now.isPresent()) {
        now.get().capture().settleCopies();
        if (now.get().store().isSilentFor(STORE_SILENCE)) {
          now.get().capture().copyToSpool();
          boolean _ = copying.succeeded();
        }
      }
    } catch (IOException | RuntimeException failure) {
      if (now.equals(open)) {
        copying.failed(failure);
      }
    }
    return SILENCE_CHECK;
  }

  private void copyUntilTheEnd() {
    long start = System.nanoTime();
    while (!steps.endsWithin(copyIfSilent())) {
      if (System.nanoTime() - start > STORE_WAIT_WHEN_STOPPING.toNanos()) {
        open.map(Open::store)
            .filter(store -> store.isSilentFor(STORE_SILENCE))
            .ifPresent(WatchedStore::abandon);
      }
    }
  }

  private static void storeOrSpool(Open last) throws IOException {
    boolean isUnmounted = false;
    try {
      last.capture().finish();
    } catch (NotFoundException gone) {
      isUnmounted = true;
      throw gone;
    } finally {
      last.capture().settleCopies();
      if (isUnmounted || last.store().hasFailed() || last.store().isSilentFor(STORE_SILENCE)) {
        last.capture().finishInSpool();
      }
    }
  }

  private void finish() {
    boolean _ = ticks.endsWithin(LAST_TICK_LIMIT);
    try (Closeable _ = this::close) {
      if (open.isPresent()) {
        storeOrSpool(open.get());
      }
    } catch (IOException | RuntimeException failure) {
      noteFailure(failure);
    }
    if (Thread.currentThread().isInterrupted()) {
      context.log().accept("the backup that was under way has been cancelled");
    }
  }

  /// After [#giveUp], the failure only names the wait that was interrupted. That would be a false
  /// warning about the storage or the cluster.
  private void noteFailure(Exception failure) {
    if (!Thread.currentThread().isInterrupted()) {
      stepping.failed(failure);
    }
  }

  void stop() {
    steps.stop();
    ticks.stop();
    copies.stop();
    users.stop();
  }

  /// Waits for the loop to end, and logs up to which revision the backups are stored.
  void awaitEnd(Duration limit) {
    boolean hasEnded = steps.endsWithin(limit);
    context
        .log()
        .accept(
            (hasEnded ? "stopped; " : "stopped amid a step; ")
                + standing()
                    .filter(last -> last.revision() > 0)
                    .map(last ->
                        "stored up to revision "
                            + last.revision()
                            + (last.seenRevision() > last.revision()
                                ? " of " + last.seenRevision()
                                : "")
                            + (last.spoolBytes() > 0 ? ", and more waits in the spool" : ""))
                    .orElse("nothing was stored"));
  }

  /// Interrupts the step that is under way, if there still is one.
  void giveUp() {
    steps.interrupt();
  }

  boolean isAlive() {
    return steps.isAlive() && ticks.isAlive() && copies.isAlive() && users.isAlive();
  }

  Optional<ContinuousCapture.Standing> standing() {
    Optional<ContinuousCapture.Standing> own = open.map(one -> one.capture().standing());
    return own.filter(one -> one.revision() > 0 || one.store() != ContinuousCapture.Store.THERE)
        .or(() -> previousStanding)
        .or(() -> own);
  }

  Optional<AgentAlarm> findMissingRepository() {
    return alarms.findMissingRepository();
  }

  /// {@return the coverage that was read from the repository, updated with what this loop knows}
  Coverage over(Coverage listed) {
    Settings settings = context.settings();
    CaptureFacts facts =
        alarms.facts(standing(), settings.schedule().every(), settings.agent().tick());
    return facts.over(listed, context.now());
  }
}
