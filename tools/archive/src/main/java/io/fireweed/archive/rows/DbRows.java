package io.fireweed.archive.rows;

import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Fnv1a64;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import java.io.IOException;
import java.lang.foreign.ValueLayout;

/// The revisions in a sound db.
public final class DbRows implements RowSource {
  private final Cursor cursor;

  public DbRows(ReadTx tx) {
    this.cursor = tx.requireBucket(EtcdBucket.KEY.bytes()).cursor();
  }

  @Override
  public void read(long revision, Sink sink) throws IOException {
    boolean found = cursor.seek(RevisionKey.put(Revision.of(revision)).encode().segment());
    for (; found && RevisionKey.mainAt(cursor.key(), 0) == revision; found = cursor.next()) {
      // The empty row that a bump leaves is no change: no watch tells of it.
      if (cursor.value().byteSize() > 0) {
        sink.take(current(cursor));
      }
    }
  }

  static Row current(Cursor cursor) {
    return Row.of(
        cursor.key().toArray(ValueLayout.JAVA_BYTE), cursor.value().toArray(ValueLayout.JAVA_BYTE));
  }

  /// A question about a key, by the hash that a [RowLedger] has of it.
  interface KeyTest {
    boolean holds(long keyHash, KeyValueView row);
  }

  /// {@return whether that holds for the keys that were created by a revision, and put since}
  static boolean allOlderKeysMatch(ReadTx db, long revision, KeyTest test) {
    KeyValueView view = new KeyValueView();
    for (Cursor rows = db.requireBucket(EtcdBucket.KEY.bytes()).cursor(); rows.next(); ) {
      Row row = current(rows);
      if (row.main() > revision
          && !row.isTombstone()
          // The row that a bump leaves has no key.
          && row.value().byteSize() > 0
          && view.parse(row.value(), 0, row.value().byteSize())
          && view.createRevision() <= revision
          && !test.holds(Fnv1a64.of(view.key()), view)) {
        return false;
      }
    }
    return true;
  }
}
