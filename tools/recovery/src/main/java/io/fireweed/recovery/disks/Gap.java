package io.fireweed.recovery.disks;

import io.fireweed.archive.object.RestoreRecord;
import java.util.List;

/// Revisions that a target is known to lack: `after < revision < before`.
///
/// @param reason words that follow "the directory is at revision N, and"
record Gap(long after, long before, String reason) {

  static Gap above(long revision, String reason) {
    return new Gap(revision, Long.MAX_VALUE, reason);
  }

  /// {@return the revisions that a restore has missed} `fireweed restore` does not read the
  /// members' disks.
  static Gap after(RestoreRecord restore) {
    return above(
        restore.revision(), "the cluster was restored from revision " + restore.revision());
  }

  Gap below(long revision) {
    return new Gap(after, Math.min(before, revision), reason);
  }

  /// {@return the gap without the revision at which a directory's cluster began} A revision bump
  /// has made that revision, and no write.
  List<Gap> without(long start) {
    return List.of(below(start), new Gap(Math.max(after, start), before, reason));
  }

  boolean contains(long revision) {
    return after < revision && revision < before;
  }
}
