package io.fireweed.archive.health;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// The time in which something is missing. Either end may be unknown.
public record TimeSpan(Optional<Instant> from, Optional<Instant> until) {
  public static final TimeSpan UNKNOWN = new TimeSpan(Optional.empty(), Optional.empty());

  public static TimeSpan of(Instant from, Instant until) {
    return new TimeSpan(Optional.of(from), Optional.of(until));
  }

  /// {@return this span without what lies before a time}
  public TimeSpan after(Instant start) {
    return until.filter(start::isAfter).isPresent()
        ? this
        : new TimeSpan(Optional.of(from.filter(start::isBefore).orElse(start)), until);
  }

  /// {@return words such as `between A and B`} The ends are rounded outwards to whole seconds.
  public String told() {
    Optional<Instant> start = from.map(time -> time.truncatedTo(ChronoUnit.SECONDS));
    Optional<Instant> end = until.map(TimeSpan::roundedUp);
    if (start.isPresent() && end.isPresent()) {
      return "between " + start.get() + " and " + end.get();
    }
    return start
        .map(time -> "after " + time)
        .or(() -> end.map(time -> "before " + time))
        .orElse("at an unknown time");
  }

  /// {@return the first whole second that is not before a time}
  public static Instant roundedUp(Instant time) {
    return time.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
  }
}
