package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Route;
import io.fireweed.archive.catalog.TickRun;
import java.util.Optional;

/// How a revision is come to.
///
/// @param route as far as bases and segments lead
/// @param ticks those that lead on from there, if the revision is beyond
public record Way(Route route, Optional<TickRun> ticks, long revision) {
  static Way of(Route route) {
    return new Way(route, Optional.empty(), route.revision());
  }

  /// {@return whether it takes every one of its objects whole, and needs no later one}
  boolean endsWithObject() {
    return route.beyond().isEmpty()
        && route.needed().getLast().to() == route.revision()
        && ticks.map(run -> run.last().to()).orElse(route.revision()) == revision;
  }
}
