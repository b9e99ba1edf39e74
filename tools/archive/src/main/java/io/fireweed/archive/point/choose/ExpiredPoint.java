package io.fireweed.archive.point.choose;

import io.fireweed.archive.health.TimeSpan;
import io.fireweed.archive.health.TimeWindows;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// Explains that retention has deleted a point, and names the nearest points that it has kept.
record ExpiredPoint(UsableObjects usable, TimeWindows.Break stretch) {
  static Optional<ExpiredPoint> find(UsableObjects usable, Instant time) {
    return TimeWindows.findExpired(usable.generation().folders(), time)
        .map(stretch -> new ExpiredPoint(usable, stretch));
  }

  static Optional<ExpiredPoint> find(UsableObjects usable, long revision) {
    return new TimeWindows(usable.generation().folders())
        .findBreakAt(revision)
        .map(stretch -> new ExpiredPoint(usable, stretch));
  }

  /// {@return the last revision before the expired stretch}
  Optional<Long> findRevisionBefore() {
    return stretch.before().map(window -> window.revisions().last());
  }

  /// @param text says what cannot be restored
  NotFoundException failure(String text) {
    long next = stretch.after().revisions().first();
    String after = "revision %d of %s".formatted(next, TimeSpan.roundedUp(stretch.after().from()));
    if (stretch.before().isEmpty()) {
      return new NotFoundException(
          Code.POINT_UNAVAILABLE,
          "%s: %s; the next point is %s".formatted(usable.place(), text, after),
          Advice.of("name that point instead: ").and(name(next)));
    }
    TimeWindows.Window before = stretch.before().get();
    long last = before.revisions().last();
    return new NotFoundException(
        Code.POINT_UNAVAILABLE,
        "%s: %s; the nearest points are revision %d of %s and %s"
            .formatted(
                usable.place(), text, last, before.until().truncatedTo(ChronoUnit.SECONDS), after),
        Advice.of("name the point before instead: ")
            .and(name(last))
            .and("\nhint: or the point after: ")
            .and(name(next)));
  }

  private Advice name(long revision) {
    return Advice.NONE
        .point("REPO@rev:" + revision)
        .and(usable.catalog().historyFlag(usable.generation(), revision));
  }
}
