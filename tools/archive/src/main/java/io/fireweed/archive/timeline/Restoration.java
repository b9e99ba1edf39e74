package io.fireweed.archive.timeline;

import java.time.Instant;

/// A restore within a timeline: a new cluster continues from a point of the old cluster.
///
/// @param revision the revision that was restored
/// @param startRevision where the new cluster began: above `revision` after a bump
/// @param history the id of the old cluster's history
/// @param reachedRevision the highest known revision of the old cluster
public record Restoration(
    long revision, long startRevision, Instant time, String history, long reachedRevision) {
  /// {@return whether the old cluster had changes that the new one lacks}
  public boolean leftChangesBehind() {
    return reachedRevision > revision;
  }
}
