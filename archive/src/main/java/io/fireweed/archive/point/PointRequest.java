package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Pin;
import io.fireweed.archive.catalog.Pins;
import java.io.IOException;
import java.util.Optional;

/// What to build.
///
/// @param history the id of a folder, where histories contradict each other
/// @param pin stands for the moment, where the caller has it
public record PointRequest(
    Moment moment, Optional<String> history, Shape shape, Dissent dissent, Optional<Pin> pin) {
  public PointRequest(Moment moment, Optional<String> history, Shape shape, Dissent dissent) {
    this(moment, history, shape, dissent, Optional.empty());
  }

  /// {@return this with its pin and the history of that, if it names one}
  PointRequest withPin(Catalog catalog) throws IOException {
    Optional<Pin> found =
        pin.isEmpty() && moment instanceof Moment.Pinned(String name)
            ? Optional.of(
                new Pins(catalog.repository()).require(catalog.clusters().getFirst(), name))
            : pin;
    return new PointRequest(
        moment, history.or(() -> found.map(Pin::history)), shape, dissent, found);
  }

  /// How much of the past the db holds.
  public enum Shape {
    /// Every revision since the compaction of its base, to look into.
    WITH_HISTORY,
    /// Compacted where the cluster was, so with its HashKV.
    AS_IT_WAS,
    /// Only the keys that live: hours of revisions could be beyond a member's quota.
    COMPACTED
  }

  /// What becomes of revisions that a witness speaks against.
  public enum Dissent {
    REFUSED,
    ACCEPTED
  }
}
