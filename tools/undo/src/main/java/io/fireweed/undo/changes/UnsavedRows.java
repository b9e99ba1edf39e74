package io.fireweed.undo.changes;

import io.fireweed.archive.rows.Row;
import java.util.function.Predicate;

/// The rows that a running cluster has written since its backups ended.
@FunctionalInterface
public interface UnsavedRows {
  /// For a reader that asks no cluster.
  UnsavedRows NONE = (_, _) -> true;

  /// Hands over the rows after a revision, for as long as `goesOn` says so.
  ///
  /// @return false if there are some, but they cannot be read
  boolean read(long savedRevision, Predicate<Row> goesOn);
}
