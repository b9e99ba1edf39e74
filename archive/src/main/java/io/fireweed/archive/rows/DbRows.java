package io.fireweed.archive.rows;

import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.EtcdBucket;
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
}
