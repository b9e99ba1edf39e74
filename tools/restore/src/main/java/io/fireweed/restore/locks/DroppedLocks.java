package io.fireweed.restore.locks;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.history.History;
import io.fireweed.restore.history.Moment;
import io.fireweed.restore.history.MomentCursor;
import io.fireweed.storage.mvcc.KeyRange;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// The keys that a plan or a restore leaves out of its point.
///
/// Plans and restore records are not encrypted and must stay small, so they name no key. They have
/// one bit for each key of the point that has a lease, in the order of keys: the key at position
/// `n` has bit `n % 8` of byte `n / 8`. Missing bytes count as 0. For example, `0502` leaves out
/// the positions 0, 2 and 9.
///
/// Source: `docs/internals/recovery-protocol.md`.
public record DroppedLocks(Bytes bits) {
  /// In hexadecimal these take a quarter of a label. The objects of a point can take half of it.
  static final int MAX_POSITIONS = 1_000_000;

  /// @throws RefusedException if they do not fit into a label
  public static DroppedLocks of(StaleLocks stale) {
    BitSet positions = new BitSet();
    stale.locks().forEach(lock -> positions.set(lock.position()));
    if (positions.length() > MAX_POSITIONS) {
      throw new RefusedException(
          Code.STALE_LOCKS,
          "cannot leave out stale locks: the point has more than %d keys with a lease"
              .formatted(MAX_POSITIONS),
          "run the command again with --drop-stale-locks=false, and keep clients out until those leases have expired");
    }
    return new DroppedLocks(
        positions.isEmpty() ? Bytes.of((byte) 0) : Bytes.of(positions.toByteArray()));
  }

  /// {@return those of a recorded restore, unless it has kept its stale locks}
  public static Optional<DroppedLocks> find(RestoreRecord restore) {
    return Optional.of(restore.droppedLocks())
        .filter(bits -> !bits.isEmpty())
        .map(DroppedLocks::new);
  }

  public int count() {
    return positions().cardinality();
  }

  public boolean has(StaleLocks.Lock lock) {
    int index = lock.position() / Byte.SIZE;
    return index < bits.length() && ((bits.at(index) >> (lock.position() % Byte.SIZE)) & 1) == 1;
  }

  private BitSet positions() {
    return BitSet.valueOf(bits.toArray());
  }

  /// {@return the rows of these keys in the bucket `key` of their point}
  public Set<Revision> rowsIn(Disk disk, BuiltPoint point) throws IOException {
    BitSet positions = positions();
    Set<Revision> rows = new HashSet<>();
    int leasedCount = 0;
    try (History history = History.open(disk, point.examination(), History.Trust.PROVEN);
        Moment moment = history.at(history.revision(), KeyRange.all())) {
      for (MomentCursor keys = moment.cursor(); keys.next(); ) {
        if (keys.lease() != 0 && positions.get(leasedCount++)) {
          rows.add(keys.lastPut());
        }
      }
    }
    if (leasedCount < positions.length()) {
      throw new CorruptException(
          Code.PLAN_OUTDATED,
          "the plan does not fit its point: expected at least %d keys with a lease, found %d"
              .formatted(positions.length(), leasedCount),
          Advice.of("for a new plan, first: ").run("fireweed recover cancel REPO"));
    }
    return rows;
  }
}
