package io.fireweed.restore.folder;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Fnv1a64;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.schema.RevisionKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/// The keys of a snapshot that were created first, and still exist.
///
/// A key that a later snapshot has, and that was created by the revision of an earlier snapshot,
/// existed in that one too. So within one history no key ever contradicts. After a restore from an
/// older snapshot some do, but rarely the oldest.
///
/// @param keys the oldest first
/// @param completeBelow every key that was created before this revision is among them
public record OldestKeys(List<Key> keys, long completeBelow) {
  private static final int KEPT_MAX = 128;

  /// More are held while the rows are read, because later rows delete some.
  private static final int HELD_MAX = 8 * KEPT_MAX;

  private static final Comparator<Key> ORDER =
      Comparator.comparingLong(Key::createRevision).thenComparingLong(Key::nameHash);

  public OldestKeys {
    keys = List.copyOf(keys);
  }

  /// One key. Two Kubernetes clusters may create a key at the same revision, but with other UIDs.
  ///
  /// @param firstValueHash 0 if the key has been written again
  public record Key(long createRevision, long nameHash, long firstValueHash) {
    private boolean isCreatedLike(Key other) {
      return createRevision == other.createRevision
          && (firstValueHash == other.firstValueHash
              || firstValueHash == 0
              || other.firstValueHash == 0);
    }
  }

  /// A row that cannot be parsed is left to the examination of the db.
  static OldestKeys of(ReadTx tx) {
    Optional<Bucket> bucket = tx.findBucket(EtcdBucket.KEY.bytes());
    if (bucket.isEmpty()) {
      return new OldestKeys(List.of(), Long.MAX_VALUE);
    }
    Map<Long, Key> byName = new HashMap<>();
    TreeSet<Key> held = new TreeSet<>(ORDER);
    long completeBelow = Long.MAX_VALUE;
    KeyValueView view = new KeyValueView();
    for (Cursor row = bucket.get().cursor(); row.next(); ) {
      if (!view.parse(row.value(), 0, row.value().byteSize()) || view.keyLength() == 0) {
        continue;
      }
      long name = Fnv1a64.of(view.key());
      Optional.ofNullable(byName.remove(name)).ifPresent(held::remove);
      if (row.key().byteSize() == RevisionKey.PUT_LENGTH
          && view.createRevision() <= completeBelow) {
        Key key =
            new Key(
                view.createRevision(), name, view.version() == 1 ? Fnv1a64.of(view.value()) : 0);
        byName.put(name, key);
        held.add(key);
      }
      if (held.size() > HELD_MAX) {
        Key youngest = held.removeLast();
        byName.remove(youngest.nameHash());
        completeBelow = youngest.createRevision();
      }
    }
    List<Key> all = List.copyOf(held);
    return all.size() <= KEPT_MAX
        ? new OldestKeys(all, completeBelow)
        : new OldestKeys(all.subList(0, KEPT_MAX), all.get(KEPT_MAX).createRevision());
  }

  /// {@return whether the snapshot has no key at all}
  boolean areNone() {
    return keys.isEmpty() && completeBelow == Long.MAX_VALUE;
  }

  /// {@return the same cluster if most keys agree, and a different one if under a quarter do}
  ///
  /// @param revision of this snapshot, which the later one has reached
  ClusterTraits.Relation compareWithLater(OldestKeys later, long revision) {
    Map<Long, Key> byName = new HashMap<>();
    keys.forEach(key -> byName.put(key.nameHash(), key));
    int comparedCount = 0;
    int agreeingCount = 0;
    for (Key key : later.keys) {
      Key own = byName.get(key.nameHash());
      if (key.createRevision() <= revision
          && (own != null || key.createRevision() < completeBelow)) {
        comparedCount++;
        agreeingCount += own != null && own.isCreatedLike(key) ? 1 : 0;
      }
    }
    if (2 * agreeingCount > comparedCount) {
      return ClusterTraits.Relation.SAME;
    }
    return 4 * agreeingCount < comparedCount
        ? ClusterTraits.Relation.DIFFERENT
        : ClusterTraits.Relation.UNKNOWN;
  }
}
