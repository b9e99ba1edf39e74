package io.fireweed.format.schema.hash;

import io.fireweed.format.schema.KeyValueView;

/// Notices, on a pass that is made anyway, whether the history in the `key` bucket may be broken.
///
/// The rules are those of `schema.check`, which has the last word: it tells what is wrong and
/// where, but remembers every key with its revisions for that, and takes several times as long.
/// This one answers with yes or no. It may suspect what is sound; the reverse takes damage that
/// leaves a hash of 64 bits as it was.
final class HistoryWatch {
  private final long compactMain;
  private long lastMain;
  private long lastSub = -1;
  private boolean isSuspicious;

  /// @param compactMain the compacted revision, -1 if there never was a compaction
  HistoryWatch(long compactMain) {
    this.compactMain = compactMain;
  }

  boolean isSuspicious() {
    return isSuspicious;
  }

  /// Looks at a row by itself, and at its place behind the one before it.
  ///
  /// @param valueSize 0 in a put is the record that a bump leaves
  void row(long main, long sub, boolean isTombstone, int valueSize, KeyValueView view) {
    if (main > compactMain) {
      boolean isNext =
          main == lastMain
              ? sub == lastSub + 1
              : sub == 0 && main == Math.max(Math.max(lastMain, compactMain), 1) + 1;
      isSuspicious |= !isNext;
    }
    lastMain = main;
    lastSub = sub;
    long create = view.createRevision();
    long version = view.version();
    if (isTombstone) {
      boolean isBare =
          (create | view.modRevision() | version | view.lease() | view.valueLength()) == 0;
      isSuspicious |= !isBare || view.keyLength() == 0;
    } else if (valueSize != 0) {
      isSuspicious |=
          view.keyLength() == 0
              || view.modRevision() != main
              || create < 1
              || create > main
              || version < 1
              || version > main
              || (version == 1) != (create == main);
    }
  }

  /// Looks at the [RowNote] of the first row of a key. An empty key is the record that a bump
  /// leaves; others were seen as rows.
  void first(long row) {
    isSuspicious |= !(RowNote.creates(row) || RowNote.isCompacted(row) || RowNote.hasEmptyKey(row));
  }

  /// Looks at a row and the one before it of the same key.
  void next(long previous, long previousLink, long row, long link) {
    boolean isExcused =
        RowNote.hasEmptyKey(row) || (RowNote.isTombstone(row) && RowNote.isCompacted(row));
    isSuspicious |= !isExcused && !RowNote.goesOn(previous, previousLink, row, link);
  }
}
