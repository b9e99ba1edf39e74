package io.fireweed.archive.point;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// A cluster as a backup sees it. Each revision has one row, which no other write has.
final class ModelCluster implements RowSource {
  /// @param number stands for all keys: clusters that share a write share all before it
  /// @param accounts the users and roles that it was written under
  record Write(long number, Instant time, String accounts) {}

  final long id;
  private final NavigableMap<Long, Write> writes = new TreeMap<>();
  long revision = 1;
  long compactRevision;
  long index = 1;
  String accounts = "none";

  /// The digest of its users and roles.
  Optional<String> roster = Optional.empty();

  /// What its backups warn of.
  List<String> splits = List.of();

  ModelCluster(long id) {
    this.id = id;
    writes.put(1L, new Write(0, Instant.EPOCH, accounts));
  }

  /// {@return a machine's copy of its disk}
  ModelCluster cloned() {
    ModelCluster clone = restored(id, revision, revision);
    clone.compactRevision = compactRevision;
    clone.index = index;
    return clone;
  }

  ModelCluster restored(long newId, long point, long start) {
    ModelCluster made = new ModelCluster(newId);
    made.writes.putAll(writes.headMap(point, true));
    made.revision = start;
    made.compactRevision = start > point ? start : 0;
    made.accounts = accounts;
    made.roster = roster;
    return made;
  }

  void write(Write write) {
    writes.put(++revision, write);
    index++;
  }

  ModelCluster compact() {
    compactRevision = revision;
    index++;
    return this;
  }

  Write at(long some) {
    return writes.floorEntry(some).getValue();
  }

  Position tip(Keys keys, long some) throws IOException {
    return Chain.tip(keys, this, some, () -> compactRevision);
  }

  @Override
  public void read(long some, Sink sink) throws IOException {
    if (some > 1 && writes.containsKey(some)) {
      KeyValue row =
          new KeyValue(Bytes.ofUtf8("key"), 2, some, 1, Bytes.ofLong(at(some).number()), 0);
      sink.take(Row.of(RevisionKey.put(Revision.of(some)), row.encode().toArray()));
    }
  }
}
