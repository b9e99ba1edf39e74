package io.fireweed.archive.rows;

import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/// What became of the newest keys of a db in a later one that has compacted their rows.
///
/// Two sides of a split share all rows up to where they parted. So only the keys that were put
/// after the last shared row tell the two apart.
public final class KeyLives {
  private static final int MAX_SOUGHT = 10_000;

  private final long revision;
  private final long shared;

  /// Without their values.
  private final Map<Bytes, KeyValue> untraced = new HashMap<>();

  private boolean isContradicted;

  /// @param revision of the earlier db
  public KeyLives(ReadTx earlier, ReadTx later, long revision) {
    this.revision = revision;
    long last = 0;
    for (Cursor row = keys(later); row.next() && RevisionKey.mainAt(row.key(), 0) <= revision; ) {
      last = RevisionKey.mainAt(row.key(), 0);
    }
    this.shared = last;
    seek(earlier);
    trace(later);
  }

  /// {@return whether a key has another age in the later db than it can have}
  public boolean isContradicted() {
    return isContradicted;
  }

  /// {@return whether the later db has no trace of a key that was created after the shared rows}
  ///
  /// It was deleted since; or that db is of an old copy, which never had it.
  public boolean isAnyGone(Predicate<KeyValue> counts) {
    return untraced.values().stream()
        .anyMatch(put -> put.createRevision() > shared && counts.test(put));
  }

  /// {@return how many keys of a compacted db have no row in a later one} It takes 8 bytes a row.
  public static long vanishedCount(ReadTx compacted, ReadTx later) {
    long[] kept = fingerprints(later, _ -> true).sorted().toArray();
    return fingerprints(compacted, row -> row.createRevision() > 0)
        .filter(key -> Arrays.binarySearch(kept, key) < 0)
        .count();
  }

  /// {@return 64 bits of FNV-1a for the key of each row that counts}
  private static LongStream fingerprints(ReadTx db, Predicate<KeyValueView> counts) {
    Origin where = new Origin(db.file().toString(), 0);
    KeyValueView view = new KeyValueView();
    LongStream.Builder all = LongStream.builder();
    for (Cursor row = keys(db); row.next(); ) {
      view.require(row.value(), 0, row.value().byteSize(), where);
      if (counts.test(view)) {
        long hash = 0xcbf29ce484222325L;
        for (byte one : view.key().toArray(ValueLayout.JAVA_BYTE)) {
          hash = (hash ^ (one & 0xff)) * 0x100000001b3L;
        }
        all.add(hash);
      }
    }
    return all.build();
  }

  private void seek(ReadTx earlier) {
    Origin where = new Origin(earlier.file().toString(), 0);
    Cursor row = keys(earlier);
    for (boolean found = row.last();
        found && RevisionKey.mainAt(row.key(), 0) > shared && untraced.size() < MAX_SOUGHT;
        found = row.previous()) {
      KeyValue last = KeyValue.decode(row.value(), where);
      untraced.putIfAbsent(
          last.key(),
          new KeyValue(
              last.key(),
              last.createRevision(),
              last.modRevision(),
              last.version(),
              Bytes.EMPTY,
              last.lease()));
    }
    // Tombstones, and the row of a bump, have no version.
    untraced.values().removeIf(last -> last.version() == 0);
  }

  private void trace(ReadTx later) {
    Origin where = new Origin(later.file().toString(), 0);
    KeyValueView now = new KeyValueView();
    for (Cursor row = keys(later); !untraced.isEmpty() && row.next(); ) {
      now.require(row.value(), 0, row.value().byteSize(), where);
      if (now.modRevision() <= revision || now.createRevision() > revision) {
        continue;
      }
      KeyValue then = untraced.remove(Bytes.of(now.key()));
      isContradicted |= then != null && !mayLeadTo(then, revision, now.toKeyValue());
    }
  }

  /// {@return whether the row of a key at a revision fits one that was put after that}
  ///
  /// A key keeps its create revision, and gains at most one version in a revision.
  public static boolean mayLeadTo(KeyValue then, long revision, KeyValue now) {
    long gained = now.version() - then.version();
    return now.createRevision() > revision
        || (now.createRevision() == then.createRevision()
            && gained > 0
            && gained <= now.modRevision() - revision);
  }

  private static Cursor keys(ReadTx db) {
    return db.requireBucket(EtcdBucket.KEY.bytes()).cursor();
  }
}
