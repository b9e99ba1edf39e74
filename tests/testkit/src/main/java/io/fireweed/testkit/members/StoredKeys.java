package io.fireweed.testkit.members;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.testkit.members.KeyModel.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/// The keys in a db file, as its rows have them.
///
/// @param index of the last entry that it reflects, 0 if it does not say
/// @param term of that entry, 0 if it does not say
/// @param compacted up to which rows may be missing
record StoredKeys(long index, long term, long compacted, TreeMap<RevisionKey, KeyValue> rows) {

  /// {@return them, or nothing if the file is absent or damaged}
  static Optional<StoredKeys> find(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    try (DbFile file = DbFile.open(disk, path);
        ReadTx tx = file.read()) {
      return Optional.of(read(tx));
    } catch (CorruptException damaged) {
      return Optional.empty();
    }
  }

  private static StoredKeys read(ReadTx tx) {
    TreeMap<RevisionKey, KeyValue> rows = new TreeMap<>();
    Origin where = new Origin(tx.file().toString(), 0);
    Optional<Bucket> keys = tx.findBucket(EtcdBucket.KEY.bytes());
    if (keys.isPresent()) {
      Cursor cursor = keys.get().cursor();
      while (cursor.next()) {
        rows.put(RevisionKey.decode(cursor.key(), where), KeyValue.decode(cursor.value(), where));
      }
    }
    MetaRows meta = MetaRows.of(tx);
    return new StoredKeys(
        meta.consistentIndex().orElse(0),
        meta.termOfIndex().orElse(0),
        Math.max(0, meta.compactMain()),
        rows);
  }

  /// {@return the newest revision; what a compaction has removed counts}
  long revision() {
    return Math.max(compacted, rows.isEmpty() ? 1 : rows.lastKey().revision().main());
  }

  /// {@return whether a row that was written is neither here, as it was, nor compacted}
  boolean lacks(RevisionKey place, KeyValue row) {
    KeyValue found = rows.get(place);
    return found == null ? place.revision().main() > compacted : !found.equals(row);
  }

  /// Compares with what the model had at this revision. {@return the first difference}
  Optional<String> difference(KeyModel model) {
    return difference(model, _ -> true);
  }

  /// @param counts by the index of the entry that wrote a row, whether another content matters
  Optional<String> difference(KeyModel model, LongPredicate counts) {
    if (compacted > model.compacted()) {
      return Optional.of("compacted at %d, which nobody asked for".formatted(compacted));
    }
    for (Map.Entry<RevisionKey, KeyValue> row : rows.entrySet()) {
      Row other = model.rows().get(row.getKey());
      if (other == null
          || (!other.content().equals(row.getValue()) && counts.test(other.index()))) {
        return Optional.of(
            "holds %s, where %s was written"
                .formatted(
                    text(row.getKey(), row.getValue()),
                    other == null ? "nothing" : text(row.getKey(), other.content())));
      }
    }
    Map<Bytes, Map.Entry<RevisionKey, Row>> newest = new HashMap<>();
    for (Map.Entry<RevisionKey, Row> row : model.rows().entrySet()) {
      long main = row.getKey().revision().main();
      if (main <= compacted) {
        newest.put(row.getValue().content().key(), row);
      } else if (main <= revision() && !rows.containsKey(row.getKey())) {
        return Optional.of("lacks " + text(row.getKey(), row.getValue().content()));
      }
    }
    for (Map.Entry<RevisionKey, Row> kept : newest.values()) {
      if (!kept.getKey().isTombstone() && !rows.containsKey(kept.getKey())) {
        return Optional.of("lacks " + text(kept.getKey(), kept.getValue().content()));
      }
    }
    return Optional.empty();
  }

  static String text(RevisionKey place, KeyValue row) {
    String value = row.value().toUtf8();
    String what =
        place.isTombstone()
            ? "deleted"
            : "= %s (version %d, created at %d, lease %x)"
                .formatted(
                    value.substring(0, Math.min(12, value.length())),
                    row.version(),
                    row.createRevision(),
                    row.lease());
    return "%s %s at %s".formatted(row.key().toUtf8(), what, place.revision());
  }
}
