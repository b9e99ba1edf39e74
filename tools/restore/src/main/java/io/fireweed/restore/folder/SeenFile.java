package io.fireweed.restore.folder;

import io.fireweed.restore.folder.ClusterTraits.Relation;
import java.time.Duration;

/// What is remembered of a snapshot that was opened, to compare it with others.
record SeenFile(ListedFile listed, ClusterTraits traits, RowSample rows) {
  /// Whether a later snapshot goes on from an earlier one.
  enum Link {
    /// One has the last write of the other.
    PROVEN,
    /// They have rows or old keys in common, and nothing conflicts.
    LIKELY,
    UNKNOWN,
    /// A revision has two contents, the oldest keys disagree, or the revision has fallen.
    BROKEN;

    boolean isShown() {
      return this == PROVEN || this == LIKELY;
    }
  }

  Link linkTo(SeenFile later) {
    RowSample.Overlap overlap = rows.overlapWith(later.rows);
    if (overlap.conflicts() || traits.compareKeys(later.traits) == Relation.DIFFERENT) {
      return Link.BROKEN;
    }
    if (overlap.hasEnd()) {
      return Link.PROVEN;
    }
    // A member that is cut off from the others goes on giving snapshots of its old state.
    boolean mayLag = overlap.agrees() && later.traits.memberNames().size() > 1;
    if (fallsTo(later) && !mayLag) {
      return Link.BROKEN;
    }
    return overlap.agrees() || traits.compareKeys(later.traits) == Relation.SAME
        ? Link.LIKELY
        : Link.UNKNOWN;
  }

  private boolean fallsTo(SeenFile later) {
    return later.traits.revision() < traits.revision()
        && listed.isSurelyBefore(later.listed)
        && Duration.between(listed.time(), later.listed.time()).compareTo(Schedule.TOGETHER) >= 0;
  }

  /// {@return whether both began alike, whatever came afterwards}
  boolean sharesPastWith(SeenFile other) {
    return rows.overlapWith(other.rows).agrees()
        || traits.compareKeys(other.traits) == Relation.SAME;
  }

  boolean sharesNameWith(SeenFile other) {
    return listed.shape().writer().equals(other.listed.shape().writer());
  }

  boolean isRestoredUnlike(SeenFile other) {
    return rows.isRestored() && !other.rows.isRestored();
  }
}
