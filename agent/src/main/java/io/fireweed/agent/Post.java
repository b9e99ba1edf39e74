package io.fireweed.agent;

import io.fireweed.agent.monitor.AlarmWatch;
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

/// All that an agent does for one cluster and one repository.
final class Post {
  private final Place place;
  private final Mailbox mailbox;
  private volatile Closeable presence;
  private final Lookout lookout;
  private volatile Optional<CaptureLoop> capture = Optional.empty();
  private final DrillLoop drills;
  private final Optional<StandbyLoop> standby;
  private final AlarmWatch alarms = new AlarmWatch();
  private final Failing answering;

  /// @param repository as it is shown
  /// @throws RefusedException if another agent has this post
  Post(Place place, String repository, Semaphore drillTurn, Consumer<Event> events)
      throws IOException {
    this.place = place;
    this.mailbox = new Mailbox(place.workspace());
    this.presence = mailbox.open(place.now());
    this.lookout = new Lookout(place, repository, events);

    this.drills = new DrillLoop(place, lookout, drillTurn);
    this.standby =
        place
            .settings()
            .agent()
            .standby()
            .filter(_ -> place.location().equals(place.settings().repository()))
            .map(dir -> new StandbyLoop(place, dir));
    this.answering = new Failing(place.log(), "answering a command");
  }

  /// Begins to back up, unless it has begun or the configuration turns that off.
  void startCapture() {
    if (capture.isEmpty() && place.setup().captures()) {
      capture = Optional.of(new CaptureLoop(place, lookout));
      capture.get().start();
    }
  }

  /// Starts all but the capture.
  void start() {
    lookout.start();
    drills.start();
    standby.ifPresent(StandbyLoop::start);
  }

  Place place() {
    return place;
  }

  void stepNow() {
    capture.ifPresent(CaptureLoop::wake);
  }

  void renew() {
    stepNow();
    lookout.wake();
    drills.wake();
    standby.ifPresent(StandbyLoop::wake);
  }

  private boolean isWaitingForMember() {
    return capture.isEmpty() && place.setup().captures();
  }

  /// An operator who asks a pod without a member wants to know what the repository has.
  private Coverage forOperator(Coverage own) {
    return isWaitingForMember() ? lookout.coverage().with(own.troubles()) : own;
  }

  Coverage coverage() {
    if (isWaitingForMember()) {
      // A pod whose member has not served yet says why in an alarm of its own.
      return RepositoryFacts.nothing(place.cluster(), lookout.coverage().repository());
    }
    Coverage listed = lookout.coverage().with(drills.troubles());
    Coverage known = capture.map(loop -> loop.facts().over(listed, place.now())).orElse(listed);
    return standby.map(loop -> loop.into(known)).orElse(known);
  }

  /// {@return whether it knows enough to say that all is well}
  boolean isInformed(Coverage coverage) {
    return lookout.hasLooked()
        && coverage.stored().isPresent()
        && coverage.capture().filter(own -> !own.isWatching()).isEmpty();
  }

  AlarmWatch alarms() {
    return alarms;
  }

  /// @param status gives the answer to that request
  void answerMail(Supplier<Coverage> status) {
    try {
      for (Mailbox.Letter letter : mailbox.collect(answering::failed)) {
        if (letter.request() == Mailbox.Request.STATUS) {
          letter
              .answer()
              .accept(
                  lookout.hasLooked() || place.setup().captures()
                      ? Answers.of(forOperator(status.get()))
                      : Answers.declined());
        } else if (capture.isPresent()) {
          capture.get().answer(letter);
        } else {
          letter.answer().accept(Answers.declined());
        }
      }
    } catch (Fault | IOException failure) {
      answering.failed(failure);
    }
  }

  /// Makes the work directory again if it was deleted. {@return whether it has}
  boolean regainsWorkDirectory() {
    if (!mailbox.isGone()) {
      return false;
    }
    try (Closeable _ = presence) {
      presence = mailbox.open(place.now());
      place.log().accept("note: the work directory was gone, and is made anew");
      return true;
    } catch (Fault | IOException failure) {
      answering.failed(failure);
      return false;
    }
  }

  boolean isAlive() {
    return lookout.isAlive()
        && drills.isAlive()
        && capture.map(CaptureLoop::isAlive).orElse(true)
        && standby.map(StandbyLoop::isAlive).orElse(true);
  }

  void stop() {
    capture.ifPresent(CaptureLoop::stop);
    drills.stop();
    standby.ifPresent(StandbyLoop::stop);
  }

  /// @param left how long there is to wait, whenever it is asked
  void awaitEnd(Supplier<Duration> left) throws IOException {
    try (Closeable _ = presence) {
      capture.ifPresent(loop -> loop.awaitEnd(left.get()));
      lookout.stop(left.get());
      drills.awaitEnd(left.get());
      standby.ifPresent(loop -> loop.awaitEnd(left.get()));
    }
  }

  /// Gives up a post that was never started.
  void abandon() throws IOException {
    presence.close();
  }
}
