package io.fireweed.restore.locks;

import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.later.LaterRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds the leased keys that one revision has deleted together with other keys, as
/// `etcdctl del --prefix` does. They are data that an accident has hit, and no locks.
///
/// The end of a lease deletes all its keys in one revision too. So other keys of the same lease
/// count only if that lease is known to have lived on. A key that has had another lease at any time
/// has had another holder, and stays a lock however it was deleted.
final class JointDeletions implements LaterRows.Reader {
  /// Says whether a lease still existed after a revision.
  interface Leases {
    boolean hasOutlived(long lease, long revision);
  }

  /// The keys that are not known to be locks, with their leases in the point.
  private final Map<Bytes, Long> candidates = new HashMap<>();

  /// All keys that hang on the lease of a candidate by now.
  private final Map<Bytes, Long> attached = new HashMap<>();

  private final Set<Long> followed = new HashSet<>();
  private final Set<Bytes> found = new HashSet<>();
  private final Leases leases;

  private long revision;
  private long deletedCount;

  /// What the current revision has deleted of the attached keys, by lease.
  private final Map<Long, List<Bytes>> deleted = new HashMap<>();

  /// @param gone the keys in question
  /// @param all every key of the point that has a lease
  JointDeletions(List<LeasedKey> gone, List<LeasedKey> all, Leases leases) {
    this.leases = leases;
    gone.forEach(one -> candidates.put(one.key(), one.lease()));
    followed.addAll(candidates.values());
    all.stream()
        .filter(one -> followed.contains(one.lease()))
        .forEach(one -> attached.put(one.key(), one.lease()));
  }

  @Override
  public void row(long main, KeyValueView row) {
    if (main != revision) {
      endRevision();
      revision = main;
    }
    Bytes key = Bytes.of(row.key());
    Long before = attached.remove(key);
    if (row.version() == 0) {
      deletedCount++;
      if (before != null) {
        deleted.computeIfAbsent(before, _ -> new ArrayList<>()).add(key);
      }
      return;
    }
    if (followed.contains(row.lease())) {
      attached.put(key, row.lease());
    }
    Long own = candidates.get(key);
    if (own != null && own != row.lease()) {
      candidates.remove(key);
    }
  }

  private void endRevision() {
    deleted.forEach(
        (lease, keys) -> {
          if (deletedCount > keys.size()
              || (keys.size() > 1 && leases.hasOutlived(lease, revision))) {
            found.addAll(keys);
          } else {
            keys.forEach(candidates::remove);
          }
        });
    deleted.clear();
    deletedCount = 0;
  }

  @Override
  public boolean wantsMore() {
    return !candidates.isEmpty();
  }

  /// Ends the reading.
  void finish() {
    endRevision();
  }

  boolean includes(Bytes key) {
    return found.contains(key) && candidates.containsKey(key);
  }

  /// {@return whether a row has deleted the key, or has given it another lease}
  boolean hasSeenEndOf(Bytes key) {
    return found.contains(key) || !candidates.containsKey(key);
  }
}
