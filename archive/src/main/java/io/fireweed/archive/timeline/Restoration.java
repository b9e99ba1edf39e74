package io.fireweed.archive.timeline;

import java.time.Instant;

/// A new cluster that went on from an earlier point.
///
/// @param revision the one that was restored
/// @param startRevision where the new cluster began: above `revision` after a bump
/// @param history that of the old cluster
/// @param reachedRevision how far the old cluster is known to have come
public record Restoration(
    long revision, long startRevision, Instant time, String history, long reachedRevision) {
  /// {@return whether the old cluster had changes that the new one lacks}
  public boolean leftChangesBehind() {
    return reachedRevision > revision;
  }
}
