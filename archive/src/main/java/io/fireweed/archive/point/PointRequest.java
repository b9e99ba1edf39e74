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
  /// {@return this with the revision and history of its pin, if it names one}
  PointRequest withoutPin(Catalog catalog) throws IOException {
    if (!(moment instanceof Moment.Pinned(String name))) {
      return this;
    }
    Pin pin = new Pins(catalog.repository()).require(catalog.clusters().getFirst(), name);
    return new PointRequest(
        new Moment.AtRevision(pin.revision()),
        history.or(() -> Optional.of(pin.history())),
        shape,
        dissent);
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
