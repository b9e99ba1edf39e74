package io.fireweed.restore.salvage;

import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MemberChange;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.wire.Origin;
import java.io.IOException;
import java.util.List;

/// Changes a snapshot as the restore did with which a log begins. Its members are replaced by those
/// that the log names, and its index becomes that of the last entry which the restore wrote.
///
/// Source: etcd 3.5.30, 3.6.14 and 3.7.1, snapshot restore.
final class RestoredState {
  private static final long TERM = 1;

  private RestoredState() {}

  /// @param founding the entries that the restore wrote
  /// @param index of the last of them
  static void settle(Db db, List<Entry> founding, long index) throws IOException {
    try (WriteTx tx = db.begin()) {
      tx.deleteBucket(EtcdBucket.MEMBERS.bytes());
      tx.deleteBucket(EtcdBucket.MEMBERS_REMOVED.bytes());
      tx.createBucket(EtcdBucket.MEMBERS_REMOVED.bytes());
      WriteBucket members = tx.createBucket(EtcdBucket.MEMBERS.bytes());
      for (Entry entry : founding) {
        MemberRow row = member(entry);
        members.put(row.key(), row.value());
      }
      WriteBucket meta = tx.requireBucket(EtcdBucket.META.bytes());
      meta.put(MetaKey.CONSISTENT_INDEX.bytes(), MetaRows.encodeNumber(index));
      if (meta.find(MetaKey.TERM.bytes()).isPresent()) {
        meta.put(MetaKey.TERM.bytes(), MetaRows.encodeNumber(TERM));
      }
      tx.commit();
    }
  }

  private static MemberRow member(Entry entry) {
    Origin where = new Origin("entry " + entry.index(), 0);
    ConfChange change = ConfChange.decode(entry.data().segment(), where);
    return MemberChange.decode(change.context().segment(), where).member();
  }
}
