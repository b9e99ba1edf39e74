package io.fireweed.agent;

import io.fireweed.agent.monitor.Event;
import io.fireweed.agent.request.Answers;
import io.fireweed.agent.request.Mailbox;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.format.fault.Fault;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The loops that an agent runs for one cluster and one repository. It starts and stops them, and
/// combines what they know into one [Coverage].
final class ClusterLoops {
  private final LoopContext context;
  private final Mailbox mailbox;
  private volatile Closeable agentLock;
  private final RepositoryLoop repositoryLoop;
  private volatile Optional<CaptureLoop> capture = Optional.empty();
  private final DrillLoop drills;
  private final Optional<StandbyLoop> standby;
  private final FailureTracker answering;

  /// @throws RefusedException if another agent already serves this cluster and repository
  ClusterLoops(LoopContext context, Semaphore drillTurn, Consumer<Event> events)
      throws IOException {
    this.context = context;
    this.mailbox = new Mailbox(context.workspace());
    this.agentLock = mailbox.open(context.now());
    this.repositoryLoop = new RepositoryLoop(context, events);
    this.drills = new DrillLoop(context, repositoryLoop, drillTurn);
    boolean isFirstRepository = context.location().equals(context.settings().repository());
    this.standby =
        isFirstRepository
            ? context.settings().agent().standby().map(dir -> new StandbyLoop(context, dir))
            : Optional.empty();
    this.answering = new FailureTracker(context.log(), "answering a command");
  }

  /// Starts the [CaptureLoop], unless it runs already or the configuration turns backups off.
  void startCapture() {
    if (capture.isEmpty() && context.setup().captures()) {
      capture = Optional.of(new CaptureLoop(context, repositoryLoop));
      capture.get().start();
    }
  }

  /// Starts every loop except the [CaptureLoop].
  void start() {
    repositoryLoop.start();
    drills.start();
    standby.ifPresent(StandbyLoop::start);
  }

  /// Starts the drills, if new settings ask for them.
  void startDrills() {
    drills.start();
  }

  LoopContext context() {
    return context;
  }

  void stepNow() {
    capture.ifPresent(CaptureLoop::wake);
  }

  void renew() {
    stepNow();
    repositoryLoop.wake();
    drills.wake();
    standby.ifPresent(StandbyLoop::wake);
  }

  long listedNanos() {
    return repositoryLoop.listedNanos();
  }

  /// {@return what this repository's backups know of the cluster; nothing before the first backup}
  Optional<DuplicateNames.Named> findNamed() {
    return capture
        .flatMap(CaptureLoop::standing)
        .flatMap(now ->
            now.head()
                .map(head ->
                    new DuplicateNames.Named(
                        context.cluster(),
                        context.clusterSetup().cluster().client(),
                        head.clusterId(),
                        head.history(),
                        head.revision(),
                        now.seenRevision(),
                        head.tips(),
                        now.isWatching())));
  }

  private boolean isWaitingForMember() {
    return capture.isEmpty() && context.setup().captures();
  }

  /// {@return the answer to `fireweed status`} While a pod waits for its member, the agent has no
  /// status of its own, so the operator is shown what the repository holds.
  ///
  /// An agent that finds no repository is not merely starting, and the operator is told so at once.
  /// Notifications still wait for [CaptureAlarms#GRACE], because a disk may be mounted late in a
  /// boot.
  private Coverage forOperator(Coverage own) {
    if (isWaitingForMember()) {
      return repositoryLoop.coverage().with(own.alarms());
    }
    boolean seemsToStart = own.alarms().isEmpty() && !own.isCovered();
    return seemsToStart
        ? own.with(capture.flatMap(CaptureLoop::findMissingRepository).stream().toList())
        : own;
  }

  Coverage coverage() {
    if (isWaitingForMember()) {
      // The pod raises its own alarm, which says why its member has not started to serve.
      return RepositoryFacts.nothing(context.cluster(), repositoryLoop.coverage().repository());
    }
    Coverage listed = repositoryLoop.coverage().with(drills.alarms());
    Coverage known = capture.map(loop -> loop.over(listed)).orElse(listed);
    return standby.map(loop -> loop.into(known)).orElse(known);
  }

  /// {@return whether enough is known for the absence of alarms to mean that all is well}
  boolean isInformed(Coverage coverage) {
    return repositoryLoop.hasRead()
        && coverage.stored().isPresent()
        && coverage.capture().filter(own -> !own.isWatching()).isEmpty();
  }

  /// Answers the commands that have left a request in the [Mailbox].
  ///
  /// @param status supplies the answer to `fireweed status`
  /// @param beforeBackup runs before a request for a backup is passed on
  void answerMail(Supplier<Coverage> status, Runnable beforeBackup) {
    try {
      for (Mailbox.Letter letter : mailbox.collect(answering::failed)) {
        if (letter.request() == Mailbox.Request.STATUS) {
          letter
              .answer()
              .accept(
                  repositoryLoop.hasRead() || context.setup().captures()
                      ? Answers.of(forOperator(status.get()))
                      : Answers.declined());
        } else if (capture.isPresent()) {
          beforeBackup.run();
          capture.get().answer(letter);
        } else {
          letter.answer().accept(Answers.declined());
        }
      }
    } catch (Fault | IOException failure) {
      answering.failed(failure);
    }
  }

  /// Creates the work directory again if it was deleted. Returns true if it did so.
  boolean recreateWorkDirectoryIfGone() {
    if (!mailbox.isGone()) {
      return false;
    }
    try (Closeable _ = agentLock) {
      agentLock = mailbox.open(context.now());
      context.log().accept("note: the work directory was gone, and is made anew");
      return true;
    } catch (Fault | IOException failure) {
      answering.failed(failure);
      return false;
    }
  }

  boolean isAlive() {
    return repositoryLoop.isAlive()
        && drills.isAlive()
        && capture.stream().allMatch(CaptureLoop::isAlive)
        && standby.stream().allMatch(StandbyLoop::isAlive);
  }

  void stop() {
    capture.ifPresent(CaptureLoop::stop);
    drills.stop();
    standby.ifPresent(StandbyLoop::stop);
  }

  /// @param left supplies the time that remains until the agent must have stopped
  void awaitEnd(Supplier<Duration> left) throws IOException {
    try (Closeable _ = agentLock) {
      capture.ifPresent(loop -> loop.awaitEnd(left.get()));
      repositoryLoop.stop(left.get());
      drills.awaitEnd(left.get());
      standby.ifPresent(loop -> loop.awaitEnd(left.get()));
    }
  }

  void giveUp() {
    capture.ifPresent(CaptureLoop::giveUp);
  }

  /// Releases the mailbox of loops that were never started.
  void abandon() throws IOException {
    agentLock.close();
  }
}
