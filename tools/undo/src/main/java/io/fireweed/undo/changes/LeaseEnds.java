package io.fireweed.undo.changes;

import io.fireweed.archive.object.EndedLeases;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.rows.LockNames;
import io.fireweed.archive.timeline.LaterLeases;
import io.fireweed.archive.timeline.WriteTime;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Tells a lease that was revoked long before its time from the ordinary end of a lease.
///
/// etcd records neither when a lease was granted or renewed, nor why it ended. So a lease's age
/// counts from the first write of a key with it.
///
/// | TTL | it counts as revoked if |
/// |---|---|
/// | short | never, since such a lease only shows that a client is alive |
/// | [long][EndedLeases#isLong] | it was too young to expire |
/// | in no backup | it had several keys, and no agent had the time to find its TTL short |
final class LeaseEnds implements AutoCloseable {
  /// A key that keeps going with a long lease is a lock. The first few ends are still shown.
  static final int MAX_ENDS_OF_A_KEY = 3;

  /// Without a TTL it is a guess, and guesses must not bury the other deletions.
  static final int MAX_GUESSES = 10;

  /// With its usual timeouts, etcd grants no shorter lease.
  private static final long SHORTEST_TTL_MILLIS = 2000;

  private static final int SECONDS = 0;
  private static final int EARLIEST = 1;
  private static final int LATEST = 2;

  /// By id, a lease's TTL, and the bounds of the time of its first write. Each is 0 if unknown.
  private final LongTable leases;

  /// By the hash of a key, how often it was the first key of a revoked lease.
  private final LongTable shownEnds;

  private LaterLeases later = LaterLeases.none();
  private int guessCount;

  LeaseEnds(Scratch scratch) throws IOException {
    this.leases = new LongTable(scratch.fresh("leases"), 3);
    this.shownEnds = new LongTable(scratch.fresh("lease-ends"), 1);
  }

  /// Takes the leases that have outlived the next rows.
  void know(LaterLeases next) throws IOException {
    later = next;
    for (Map.Entry<Long, Long> lease : next.glimpsed().entrySet()) {
      if (lease.getKey() != 0) {
        long[] known = leases.get(lease.getKey());
        known[SECONDS] = lease.getValue();
        leases.put(lease.getKey(), known);
      }
    }
  }

  /// {@return whether a key's lease may have ended with the current row}
  boolean mayHaveEnded(long lease) {
    return lease != 0 && !later.has(lease);
  }

  /// {@return whether a lease that has had a key is known to be [long][EndedLeases#isLong]}
  boolean isLong(long lease) {
    return EndedLeases.isLong(leases.get(lease)[SECONDS]);
  }

  /// Takes a put of a key with a lease.
  void attach(long lease, WriteTime seen) throws IOException {
    long[] known = leases.get(lease);
    known[SECONDS] = later.findSeconds(lease).orElse(known[SECONDS]);
    if (known[LATEST] == 0) {
      known[EARLIEST] =
          seen.isExact() || seen.afterMillis() == 0 ? seen.byMillis() : seen.afterMillis();
      known[LATEST] = seen.byMillis();
    }
    leases.put(lease, known);
  }

  static boolean isLock(Step step) {
    return LockNames.isLock(step.key(), step.state().lease());
  }

  /// Takes the end of a lease. {@return the lease, if it is to be shown as revoked}
  ///
  /// @param first the deletion of its first key
  /// @param mayBeShown false if the end is not asked for, or is that of a lock
  Optional<Deletion.Revoked> end(Step first, long keyCount, boolean mayBeShown) throws IOException {
    long id = first.state().lease();
    long[] known = leases.get(id);
    // The id may be granted again.
    leases.put(id, known[SECONDS], 0, 0);
    if (!mayBeShown) {
      return Optional.empty();
    }
    if (known[SECONDS] == 0) {
      boolean wasWatched =
          first.seen().isExact() && first.seen().byMillis() - known[LATEST] >= SHORTEST_TTL_MILLIS;
      return keyCount > 1 && !wasWatched && guessCount++ < MAX_GUESSES
          ? Optional.of(new Deletion.Revoked(id, OptionalLong.empty()))
          : Optional.empty();
    }
    if (!EndedLeases.isLong(known[SECONDS]) || !isTooYoung(known, first.seen())) {
      return Optional.empty();
    }
    long hash = LongTable.hash(first.key());
    long count = shownEnds.get(hash)[0] + 1;
    shownEnds.put(hash, count);
    return count <= MAX_ENDS_OF_A_KEY
        ? Optional.of(new Deletion.Revoked(id, OptionalLong.of(known[SECONDS])))
        : Optional.empty();
  }

  /// A tenth of the TTL is allowed for the time between the grant and the first write. The earliest
  /// time of that write lies far back on an idle cluster, so the latest time counts too, with half
  /// the TTL allowed for the pause between two backups.
  private static boolean isTooYoung(long[] known, WriteTime ended) {
    long ttlMillis = known[SECONDS] * 1000;
    return known[LATEST] == 0
        || ended.byMillis() - known[EARLIEST] < ttlMillis - ttlMillis / 10
        || ended.byMillis() - known[LATEST] < ttlMillis / 2;
  }

  @Override
  public void close() {
    try (shownEnds) {
      leases.close();
    }
  }
}
