package io.fireweed.restore.snapshot;

import io.fireweed.format.schema.Amendment;

/// What of a db goes into a snapshot. `1 <= revision <= startRevision`.
///
/// @param revision the keys are as they were then
/// @param startRevision where a cluster that is restored from it starts
public record Cut(long revision, KeySelection keys, long startRevision, Amendment amendment) {
  public Cut {
    if (startRevision == revision && !amendment.leftOut().isEmpty()) {
      throw new IllegalArgumentException("keys can be left out only with a bump");
    }
    if (revision < 1 || startRevision < revision) {
      throw new IllegalArgumentException("revisions " + revision + " and " + startRevision);
    }
  }

  /// {@return everything up to a revision}
  public static Cut upTo(long revision) {
    return new Cut(revision, KeySelection.ALL, revision, Amendment.NONE);
  }

  public boolean isBumped() {
    return startRevision > revision;
  }

  /// {@return whether older versions are left out, and the start revision counts as compacted}
  public boolean isCompacted() {
    return isBumped() || !keys.isAll();
  }
}
