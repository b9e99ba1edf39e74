package io.fireweed.archive.point.choose;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/// Says which point to build, and in which form.
///
/// @param history the id of a folder, to choose among histories that contradict each other
/// @param pin takes the place of the moment, if the caller has already read the pin
public record PointRequest(
    Moment moment,
    Optional<String> history,
    Shape shape,
    Dissent dissent,
    Optional<Pin> pin,
    BaseCheck baseCheck,
    ExpiredTime expiredTime) {
  public PointRequest(Moment moment, Optional<String> history, Shape shape, Dissent dissent) {
    this(moment, history, shape, dissent, Optional.empty());
  }

  public PointRequest(
      Moment moment, Optional<String> history, Shape shape, Dissent dissent, Optional<Pin> pin) {
    this(moment, history, shape, dissent, pin, BaseCheck.FAST, ExpiredTime.NOT_FOUND);
  }

  public PointRequest with(BaseCheck check) {
    return new PointRequest(moment, history, shape, dissent, pin, check, expiredTime);
  }

  public PointRequest with(ExpiredTime answer) {
    return new PointRequest(moment, history, shape, dissent, pin, baseCheck, answer);
  }

  public PointRequest at(Moment other) {
    return new PointRequest(other, history, shape, dissent, pin, baseCheck, expiredTime);
  }

  /// {@return this request with its pin looked up, and with the pin's history unless a history was
  /// named}
  public PointRequest withPin(Catalog catalog) throws IOException {
    Optional<Pin> found =
        pin.isEmpty() && moment instanceof Moment.Pinned(String name)
            ? Optional.of(
                new Pins(catalog.repository())
                    .require(catalog.requireAny().clusters().getFirst(), name))
            : pin;
    return new PointRequest(
        moment,
        history.or(() -> found.map(Pin::history)),
        shape,
        dissent,
        found,
        baseCheck,
        expiredTime);
  }

  /// {@return the moment that was asked for, with a pin replaced by its revision}
  Moment target() {
    return pin.isPresent() ? new Moment.AtRevision(pin.get().revision()) : moment;
  }

  /// {@return the moment to look for in a generation} A time after all its backups means `@latest`.
  Moment targetIn(ClusterGeneration generation) {
    return target() instanceof Moment.AtTime(Instant time) && generation.endsBefore(time)
        ? new Moment.Latest()
        : target();
  }

  /// How much of the past the db holds.
  public enum Shape {
    /// The db has every revision since the compaction of its base, for looking at the past.
    WITH_HISTORY,
    /// The db is compacted at the same revision as the cluster was, and so has the same HashKV.
    AS_IT_WAS,
    /// The db has only the live keys, since hours of revisions could exceed a member's quota.
    COMPACTED
  }

  /// What a time gives whose backups retention has deleted.
  public enum ExpiredTime {
    NOT_FOUND,
    /// The last point before it, with a loss that says how old that point is.
    EARLIER_POINT
  }

  /// Whether revisions that failed a hash check may be restored.
  public enum Dissent {
    REFUSED,
    ACCEPTED
  }
}
