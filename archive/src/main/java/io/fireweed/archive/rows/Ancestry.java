package io.fireweed.archive.rows;

import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.AuthKey;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wire.Bytes;

/// How the state in one db stands to a state that is said to have gone on from it.
public enum Ancestry {
  /// The later one has had all its writes.
  CONTAINED,
  /// It has reached a higher revision than the later one.
  AHEAD,
  /// The later one has other writes in the place of its own.
  DIFFERS,
  /// It has more changes of users and roles.
  HAS_LATER_USERS,
  /// A compaction has taken its last revision from the later one, and what is left fits.
  UNSHOWN;

  public static Ancestry of(ReadTx earlier, ReadTx later) {
    long revision = HashKv.currentRevision(earlier);
    if (revision > HashKv.currentRevision(later)) {
      return AHEAD;
    }
    Ancestry byRows = byRows(earlier, later, revision);
    return byRows != DIFFERS && hasLaterUsers(earlier, later) ? HAS_LATER_USERS : byRows;
  }

  private static Ancestry byRows(ReadTx earlier, ReadTx later, long revision) {
    try (RowLedger before = new RowLedger();
        RowLedger after = new RowLedger()) {
      before.addAll(earlier);
      after.addAll(later);
      if (MetaRows.of(later).compactMain() <= revision) {
        return before.hash(revision, revision).equals(after.hash(revision, revision))
            ? CONTAINED
            : DIFFERS;
      }
      if (!before.hasSurvivorsOf(after, revision) || !before.hadKeysOf(later, revision)) {
        return DIFFERS;
      }
      // An empty cluster stands at revision 1.
      return revision <= 1 || after.holdsAnyOf(revision - 1, revision) ? CONTAINED : UNSHOWN;
    }
  }

  /// {@return whether one db has more changes of users and roles than another}
  public static boolean hasLaterUsers(ReadTx one, ReadTx other) {
    return authRevisionOf(one) > Math.max(1, authRevisionOf(other));
  }

  /// {@return the count of a db's changes of users and roles; 0 or 1 if there were none}
  public static long authRevisionOf(ReadTx db) {
    return db.findBucket(EtcdBucket.AUTH.bytes())
        .flatMap(auth -> auth.find(AuthKey.REVISION.bytes()))
        .filter(value -> value.byteSize() == Long.BYTES)
        .map(value -> Bytes.of(value).buffer().getLong())
        .orElse(0L);
  }
}
