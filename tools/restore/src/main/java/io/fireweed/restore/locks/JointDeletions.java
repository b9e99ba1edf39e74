package io.fireweed.restore.locks;

import io.fireweed.archive.rows.LockNames;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.later.LaterRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the leased keys that one revision has deleted together with other keys, as `etcdctl del
/// --prefix` does. They are data that an accident has hit, and no locks.
///
/// The end of a client's session deletes all keys of its lease in one revision too. So other keys
/// of the same lease count only if that lease has lived on. A key stays a lock, however it was
/// deleted, if another client has since held it or queued for it.
final class JointDeletions implements LaterRows.Reader {
  /// Says whether the deletion of all keys of a lease was something else than the end of a session.
  interface Leases {
    boolean wasNoSession(long lease, long revision);
  }

  /// The keys that are not known to be locks.
  private final Map<Bytes, LeasedKey> candidates = new HashMap<>();

  /// The candidates that are queued for a lock or an election, by its name.
  private final Map<Bytes, List<Bytes>> queues = new HashMap<>();

  /// All keys that are attached to the lease of a candidate at the current revision.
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
    for (LeasedKey one : gone) {
      candidates.put(one.key(), one);
      followed.add(one.lease());
      LockNames.findQueue(one.key(), one.lease())
          .ifPresent(name -> queues.computeIfAbsent(name, _ -> new ArrayList<>()).add(one.key()));
    }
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
    LeasedKey own = candidates.get(key);
    if (own != null && own.isTakenBy(row.lease(), row.value())) {
      candidates.remove(key);
    } else if (own == null && !queues.isEmpty()) {
      LockNames.findQueue(key, row.lease())
          .map(queues::remove)
          .ifPresent(rivals -> rivals.forEach(candidates::remove));
    }
  }

  private void endRevision() {
    deleted.forEach((lease, keys) -> {
      if (deletedCount > keys.size() || (keys.size() > 1 && leases.wasNoSession(lease, revision))) {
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
