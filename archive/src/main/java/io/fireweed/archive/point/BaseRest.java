package io.fireweed.archive.point;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import java.util.SortedMap;
import java.util.TreeMap;

/// All that a point takes from its base besides the keys.
///
/// @param member that the base came from
/// @param accounts what its users and roles are known by
/// @param version of that member
/// @param buckets every bucket; those that a point fills anew are empty here
record BaseRest(
    ObjectName name,
    long member,
    String accounts,
    String version,
    Surroundings surroundings,
    SortedMap<Bytes, SortedMap<Bytes, Bytes>> buckets) {

  static BaseRest of(ObjectName name, Label label, ReadTx tx) {
    return new BaseRest(
        name,
        label.number("member"),
        label.text("accounts"),
        label.text("version"),
        Surroundings.of(tx),
        bucketsOf(tx));
  }

  /// {@return the buckets of a base, or of a point that was made from it}
  static SortedMap<Bytes, SortedMap<Bytes, Bytes>> bucketsOf(ReadTx tx) {
    SortedMap<Bytes, SortedMap<Bytes, Bytes>> buckets = new TreeMap<>();
    for (Bytes name : tx.bucketNames()) {
      SortedMap<Bytes, Bytes> rows = new TreeMap<>();
      switch (EtcdBucket.find(name).orElse(null)) {
        case KEY, LEASE, ALARM, MEMBERS -> {}
        case null, default -> {
          for (Cursor row = tx.requireBucket(name).cursor(); row.next(); ) {
            rows.put(Bytes.of(row.key()), Bytes.of(row.value()));
          }
        }
      }
      buckets.put(name, rows);
    }
    return buckets;
  }

  static Bytes digest(SortedMap<Bytes, SortedMap<Bytes, Bytes>> buckets) {
    ProtoWriter all = new ProtoWriter();
    buckets.forEach(
        (name, rows) -> {
          all.bytes(1, name);
          rows.forEach((key, value) -> all.bytes(2, key).bytes(3, value));
        });
    return Sha256Trailer.of(all.toBytes().segment());
  }
}
