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
public record PointRequest(Moment moment, Optional<String> history, Shape shape, Dissent dissent) {
  /// {@return this with the history of its pin, if it names one}
  PointRequest withPinnedHistory(Catalog catalog) throws IOException {
    Optional<String> pinned = findPin(catalog, moment).map(Pin::history);
    return new PointRequest(moment, history.or(() -> pinned), shape, dissent);
  }

  static Optional<Pin> findPin(Catalog catalog, Moment moment) throws IOException {
    return moment instanceof Moment.Pinned(String name)
        ? Optional.of(new Pins(catalog.repository()).require(catalog.clusters().getFirst(), name))
        : Optional.empty();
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
