package io.fireweed.archive.timeline;

import io.fireweed.archive.health.Gap;
import io.fireweed.archive.rows.Row;
import java.io.IOException;

/// Receives the rows of a timeline in the order of their revisions. Every row comes from an object
/// that has been checked.
public interface RowListener {
  /// Receives a row of a revision that is delivered in full.
  void row(Row row, WriteTime seen) throws IOException;

  /// Receives a row that survived a compaction. The key's earlier values and the other rows of that
  /// revision may be gone.
  void kept(Row row, WriteTime seen) throws IOException;

  /// Called before the rows of each object. The leases are valid only while those rows are
  /// delivered.
  default void leases(LaterLeases leases) throws IOException {}

  /// Called before the rows of a base that replace all that is known about the keys.
  ///
  /// @param revision the rows up to this revision follow
  /// @param compactRevision the base lacks the values that were replaced up to this revision
  default void allKeysFollow(long revision, long compactRevision) {}

  /// {@return whether a gap is followed by all keys, and not only by those written in it} Only all
  /// keys show which were deleted in the gap.
  default boolean wantsAllKeys() {
    return false;
  }

  void gap(Gap gap) throws IOException;

  /// Called for each restore within the period.
  void restored(Restoration restoration) throws IOException;

  /// {@return whether to read another object}
  default boolean wantsMore() {
    return true;
  }
}
