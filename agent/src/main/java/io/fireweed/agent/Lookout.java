package io.fireweed.agent;

import io.fireweed.agent.monitor.Event;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.agent.status.Trouble;
import io.fireweed.archive.capture.continuous.DeletionBurst;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Pin;
import io.fireweed.archive.catalog.Pins;
import io.fireweed.archive.settings.AgentSettings;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.Persistence;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.point.Pinning;
import io.fireweed.recovery.point.ScratchFolders;
import io.fireweed.recovery.repository.OpenRepository;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Reads the repository now and then, for what one capture cannot know: the other machines, lost
/// objects, drills. It also makes the pins of bursts, and removes those that have ended.
final class Lookout {
  /// A list may catch another machine between two writes. So what it finds must be there again.
  private static final Duration SECOND_LOOK = Duration.ofSeconds(5);

  /// Only a list shows that an older segment is gone.
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(4);

  /// Other agents see the same burst, each from its own first delete on.
  private static final Duration SAME_BURST = Duration.ofMinutes(2);

  private static final Set<Trouble.Kind> PASSING =
      EnumSet.of(
          Trouble.Kind.REPOSITORY,
          Trouble.Kind.CONTRADICTION,
          Trouble.Kind.HOLE,
          Trouble.Kind.DRILL_OVERDUE);

  private final Place place;
  private final Consumer<Event> events;
  private final Worker worker = new Worker("lookout", this::look, this::pinTheLast);
  private final Queue<DeletionBurst> bursts = new ConcurrentLinkedQueue<>();
  private final Failing failing;
  private volatile Coverage coverage;
  private volatile boolean hasLooked;
  private boolean wasUnsettled;
  private Set<Trouble.Kind> suspected = Set.of();

  /// @param repository as it is shown
  Lookout(Place place, String repository, Consumer<Event> events) {
    this.place = place;
    this.events = events;
    this.coverage = RepositoryFacts.nothing(place.cluster(), repository);
    this.failing = new Failing(place.log(), "reading the repository");
  }

  void start() {
    worker.start();
  }

  void wake() {
    worker.wake();
  }

  /// Ends it, with the bursts of the last segment pinned.
  void stop(Duration limit) {
    worker.stop();
    boolean _ = bursts.isEmpty() || worker.endsWithin(limit);
  }

  private void pinTheLast() {
    if (!bursts.isEmpty()) {
      try (OpenRepository open = place.open(Persistence.NONE)) {
        tendPins(open);
      } catch (IOException | RuntimeException failure) {
        failing.failed(failure);
      }
    }
  }

  boolean isAlive() {
    return worker.isAlive();
  }

  void pin(DeletionBurst burst) {
    bursts.add(burst);
    wake();
  }

  private Duration look() {
    Settings.Schedule schedule = place.settings().schedule();
    try (OpenRepository open = place.open(Persistence.NONE)) {
      Coverage read = RepositoryFacts.read(open.repository(), place.cluster(), place.now());
      Set<Trouble.Kind> before = suspected;
      suspected = read.troubles().stream().map(Trouble::kind).collect(Collectors.toSet());
      boolean isSettled = suspected.stream().filter(PASSING::contains).allMatch(before::contains);
      boolean isSecondLook = wasUnsettled;
      wasUnsettled = !isSettled;
      if (isSettled || isSecondLook) {
        coverage = read;
        hasLooked = true;
      }
      tendPins(open);
      boolean _ = failing.succeeded();
      if (!isSettled) {
        return Collections.min(List.of(SECOND_LOOK, schedule.every()));
      }
      return suspected.isEmpty() && place.setup().captures()
          ? Collections.max(
              List.of(
                  Collections.min(List.of(schedule.witness(), LONGEST_PAUSE)), schedule.every()))
          : schedule.every();
    } catch (IOException | RuntimeException failure) {
      failing.failed(failure);
      return schedule.every();
    }
  }

  private void tendPins(OpenRepository open) throws IOException {
    if (!place.setup().captures()) {
      return;
    }
    Pins pins = new Pins(open.repository());

    for (DeletionBurst burst = bursts.peek(); burst != null; burst = bursts.peek()) {
      String text =
          burst.deleteCount()
              + " keys"
              + (burst.prefix().isEmpty() ? "" : " under " + Bytes.ofUtf8(burst.prefix()))
              + " were deleted from "
              + burst.time().truncatedTo(ChronoUnit.SECONDS)
              + " on; revision ";
      try {
        Pin pin = pin(open, pins, burst);
        tell(
            text + pin.revision() + ", before that, is pinned as " + pin.name(),
            "see what is gone: fireweed diff REPO@pin:" + pin.name() + " REPO@latest");
      } catch (CorruptException | NotFoundException | RefusedException lasting) {
        tell(
            text
                + burst.revision()
                + ", before that, could not be pinned: "
                + FailureText.of(lasting),
            "see what there is with: fireweed points REPO");
      }
      bursts.remove();
      wake();
    }
    pins.removeExpired(place.now())
        .forEach(pin -> place.log().accept("note: the pin " + pin.name() + " has ended"));
  }

  private void tell(String text, String hint) {
    events.accept(
        new Event(
            Event.Change.PINNED,
            "burst",
            Optional.empty(),
            place.cluster(),
            coverage.repository(),
            text,
            hint,
            place.now()));
  }

  private Pin pin(OpenRepository open, Pins pins, DeletionBurst burst) throws IOException {
    AgentSettings.AutoPins rules = place.settings().agent().pins();
    String name = "burst-" + burst.revision();
    List<Pin> automatic =
        pins.of(place.cluster()).stream().filter(pin -> pin.maker() == Pin.Maker.AGENT).toList();
    Optional<Pin> same =
        automatic.stream()
            .filter(
                pin ->
                    pin.name().equals(name)
                        || (pin.revision() <= burst.revision()
                            && Duration.between(pin.time(), burst.time())
                                    .abs()
                                    .compareTo(SAME_BURST)
                                < 0))
            .reduce((_, later) -> later);
    if (same.isPresent()) {
      return same.get();
    }
    Pin pin;
    try {
      pin =
          new Pinning(
                  open,
                  new ScratchFolders(Map.of(), List.of(place.workspace())),
                  place.log(),
                  place.host().clock())
              .pin(
                  new Pinning.Wish(
                      new Moment.AtRevision(burst.revision()),
                      Optional.of(burst.history()),
                      name,
                      Pin.Maker.AGENT,
                      burst.time(),
                      Optional.of(rules.lifetime()),
                      Optional.of(new Moment.AtTime(burst.time().minus(Duration.ofMinutes(1))))));
    } catch (RefusedException refusal) {
      // Another agent may have been faster.
      return pins.of(place.cluster()).stream()
          .filter(other -> other.name().equals(name))
          .findFirst()
          .orElseThrow(() -> refusal);
    }
    for (Pin old : automatic.reversed().stream().skip(rules.maxCount() - 1L).toList()) {
      boolean _ = pins.remove(old.cluster(), old.name());
    }
    return pin;
  }

  /// {@return the last reading, and that it is old if the repository cannot be read}
  Coverage coverage() {
    return coverage.with(
        failing
            .findLasting(place.settings().schedule().every())
            .map(
                failure ->
                    Trouble.of(
                        Trouble.Kind.REPOSITORY, failure, "check the store and the way to it"))
            .stream()
            .toList());
  }

  boolean hasLooked() {
    return hasLooked;
  }
}
