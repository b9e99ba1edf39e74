package io.fireweed.undo.changes;

import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.kubernetes.revival.AutomaticObjects;
import java.util.List;
import java.util.Optional;

/// What the last put of a key has told. Uids stand as their [LongTable#hash], and 0 for none.
///
/// @param version 0 if the key is not known to exist
/// @param written the revision of its last put without a deletion timestamp
/// @param secondOwner further owners are passed over
/// @param group the one in which it is terminating; 0 if it is not
/// @param before the last revision before that group began
/// @param isAutomatic whether it is one of the [AutomaticObjects]
record KeyState(
    long version,
    long written,
    long lease,
    long uid,
    long owner,
    long secondOwner,
    long group,
    long before,
    boolean isAutomatic) {
  static final int LONGS = 9;
  static final KeyState NONE = of(new long[LONGS]);

  static KeyState of(long[] values) {
    return new KeyState(
        values[0],
        values[1],
        values[2],
        values[3],
        values[4],
        values[5],
        values[6],
        values[7],
        values[8] != 0);
  }

  static KeyState of(KeyValueView put, Optional<Metadata> metadata, Optional<ObjectKey> object) {
    List<Metadata.Owner> owners = metadata.map(Metadata::owners).orElse(List.of());
    return new KeyState(
        put.version(),
        put.modRevision(),
        put.lease(),
        metadata.map(known -> hash(known.uid())).orElse(0L),
        owners.isEmpty() ? 0 : hash(owners.getFirst().uid()),
        owners.size() < 2 ? 0 : hash(owners.get(1).uid()),
        0,
        0,
        object.isPresent()
            && metadata.isPresent()
            && AutomaticObjects.includes(object.get(), metadata.get(), Bytes.of(put.value())));
  }

  private static long hash(String uid) {
    return LongTable.hash(Bytes.ofUtf8(uid));
  }

  boolean isTerminating() {
    return group != 0;
  }

  KeyState writtenAt(long revision) {
    return new KeyState(
        version, revision, lease, uid, owner, secondOwner, group, before, isAutomatic);
  }

  KeyState terminatingIn(Group other) {
    return new KeyState(
        version, written, lease, uid, owner, secondOwner, other.id, other.before, isAutomatic);
  }

  KeyState terminatingAs(KeyState last) {
    return new KeyState(
        version, written, lease, uid, owner, secondOwner, last.group, last.before, isAutomatic);
  }

  long[] toLongs() {
    return new long[] {
      version, written, lease, uid, owner, secondOwner, group, before, isAutomatic ? 1 : 0
    };
  }
}
