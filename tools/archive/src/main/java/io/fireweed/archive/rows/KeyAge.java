package io.fireweed.archive.rows;

import io.fireweed.format.schema.KeyValueView;

/// What a later row says of the past of its key, held against the rows that a [RowLedger] has.
///
/// From its create revision on, a key is never deleted, and each put adds one to its version. It is
/// put at most once in a revision.
final class KeyAge {
  /// So many keys are followed.
  static final int MAX_COUNT = 100_000;

  private final long created;
  private final long version;
  private final long modified;
  private long putCount;
  private long putCountAboveFloor;
  private boolean hasCreation;
  private boolean wasDeleted;

  KeyAge(KeyValueView row) {
    this.created = row.createRevision();
    this.version = row.version();
    this.modified = row.modRevision();
  }

  /// Takes an earlier row of the key.
  ///
  /// @param floor the revision after which the ledger has every row
  void count(RowLedger.Entry row, long floor) {
    if (row.isTombstone()) {
      wasDeleted |= row.main() > created;
    } else if (row.main() >= created) {
      hasCreation |= row.main() == created;
      putCount++;
      putCountAboveFloor += row.main() > floor ? 1 : 0;
    }
  }

  /// @param revision at which the ledger ends
  boolean fits(long floor, long revision) {
    long mostPuts = Math.max(0, floor - created + 1) + putCountAboveFloor + (modified - revision);
    return !wasDeleted
        && (hasCreation || created <= floor)
        && putCount < version
        && version <= mostPuts;
  }
}
