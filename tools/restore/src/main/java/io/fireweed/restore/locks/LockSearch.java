package io.fireweed.restore.locks;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.EndedLeases;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.rows.LockNames;
import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.restore.history.History;
import io.fireweed.restore.history.Moment;
import io.fireweed.restore.history.MomentCursor;
import io.fireweed.restore.later.LaterBackups;
import io.fireweed.restore.later.LaterRows;
import io.fireweed.storage.mvcc.KeyRange;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the [StaleLocks] of a point.
///
/// The full search compares two states, because the changes between them may have expired. A key
/// that is back on its old lease is not stale, and neither is one of the [JointDeletions]. The
/// events and master leases of Kubernetes are ignored: they expire all the time, and grant nothing.
///
/// A key with a [long][EndedLeases#isLong] lease is data, unless it has one of the [LockNames]. It
/// comes back, however it was deleted or overwritten. If another lease has held it since, it may be
/// a lock after all, as Patroni's leader key with a long `ttl` is.
///
/// A restore that goes back revives old locks, so the newest backup alone would hide them. The end
/// of each history that such a restore has left behind is compared too.
///
/// @param selection the keys that are restored
public record LockSearch(Predicate<Bytes> selection) {
  public static final LockSearch OF_ALL_KEYS = new LockSearch(_ -> true);

  /// Compares an earlier revision of a db with its newest.
  public StaleLocks inFile(History db, long revision) throws IOException {
    return revision < db.revision()
        ? compare(leased(db, revision, Set.of()), db, db.revision(), LaterRows.inFile(db, revision))
        : StaleLocks.NONE;
  }

  /// Compares a point with the newest backup, and with the dead ends between them. They are built
  /// only if the point has a key that could be stale.
  ///
  /// @throws Fault if the newest backup cannot be built
  public StaleLocks inBackups(LaterBackups later) throws IOException {
    return search(
        later,
        (leased, end) -> {
          BuiltPoint state = later.build(end);
          if (!end.isHeir() && state.revision() <= later.point().revision()) {
            throw new CorruptException(
                "no backup after revision %d can be read".formatted(later.point().revision()));
          }
          try (History db = History.open(later.disk(), state.examination(), History.Trust.PROVEN)) {
            return compare(leased, db, state.chain().revision(), later.rowsUpTo(end));
          }
        });
  }

  /// Searches again after [#inBackups], and builds no db, because clients are waiting by now. It
  /// may miss keys that the first search has found, and a failure is part of its result.
  ///
  /// @param searched when the first search ran
  public static StaleLocks inRecentChanges(
      Catalog catalog, BuiltPoint point, Instant searched, Scratch scratch, Progress progress)
      throws IOException {
    try (LaterBackups later = new LaterBackups(catalog, point, scratch, progress)) {
      return OF_ALL_KEYS.search(
          later,
          (leased, end) -> {
            long after =
                RecentChanges.start(
                    catalog.folders(), point.revision(), later.lastRevision(end), searched);
            return RecentChanges.compare(leased, later.rowsBetween(after, end));
          });
    } catch (Fault | IOException failure) {
      return new StaleLocks(List.of(), Optional.of(LaterBackups.whyUnread(failure)));
    }
  }

  private interface Comparison {
    StaleLocks of(List<LeasedKey> leased, LaterBackups.End end) throws IOException;
  }

  private StaleLocks search(LaterBackups later, Comparison comparison) throws IOException {
    if (!later.haveLaterRows()) {
      return StaleLocks.NONE;
    }
    List<LeasedKey> leased;
    try (History db = History.open(later.disk(), later.point().examination(), History.Trust.NONE)) {
      leased = leased(db, db.revision(), later.point().guessedLeases());
    }
    if (leased.stream().noneMatch(LeasedKey::mayBeLock)) {
      return StaleLocks.NONE;
    }
    StaleLocks stale = comparison.of(leased, later.newest());
    for (LaterBackups.End end : later.deadEnds()) {
      stale = stale.and(inDeadEnd(comparison, leased, end));
    }
    return stale;
  }

  /// A replaced history expires at some time, so its absence is no damage.
  private static StaleLocks inDeadEnd(
      Comparison comparison, List<LeasedKey> leased, LaterBackups.End end) throws IOException {
    try {
      return comparison.of(leased, end);
    } catch (CorruptException | NotFoundException | RefusedException unread) {
      return new StaleLocks(
          List.of(),
          Optional.of(
              "the end of history %s cannot be read: %s"
                  .formatted(Bytes.ofUtf8(end.history()), FailureText.of(unread))));
    }
  }

  /// @param guessed the leases whose TTL in the db says nothing
  private List<LeasedKey> leased(History db, long revision, Set<Long> guessed) {
    Map<Long, Long> seconds = db.leases();
    List<LeasedKey> leased = new ArrayList<>();
    try (Moment moment = db.at(revision, KeyRange.all())) {
      for (MomentCursor keys = moment.cursor(); keys.next(); ) {
        long lease = keys.lease();
        if (lease != 0) {
          long ttlSeconds = guessed.contains(lease) ? 0 : seconds.getOrDefault(lease, 0L);
          leased.add(
              new LeasedKey(
                  keys.key(),
                  lease,
                  leased.size(),
                  keys.lastPut(),
                  Crc32c.of(keys.value()),
                  useOf(keys, ttlSeconds)));
        }
      }
    }
    return leased;
  }

  private LeasedKey.Use useOf(MomentCursor keys, long ttlSeconds) {
    if (!selection.test(keys.key()) || isOfKubernetes(keys)) {
      return LeasedKey.Use.NONE;
    }
    return EndedLeases.isLong(ttlSeconds) && !LockNames.isLock(keys.key(), keys.lease())
        ? LeasedKey.Use.DATA
        : LeasedKey.Use.LOCK;
  }

  private static boolean isOfKubernetes(MomentCursor keys) {
    return Metadata.findKey(keys.key(), Bytes.of(keys.value()))
        .filter(ObjectKey::isNoise)
        .isPresent();
  }

  /// @param knownRevision the later state has the leases that existed at this revision
  private static StaleLocks compare(
      List<LeasedKey> leased, History later, long knownRevision, LaterRows between)
      throws IOException {
    List<StaleLocks.Lock> stale = new ArrayList<>();
    List<LeasedKey> gone = new ArrayList<>();
    List<LeasedKey> unheld = new ArrayList<>();
    try (Moment now = later.at(later.revision(), KeyRange.all())) {
      for (LeasedKey old : leased.stream().filter(LeasedKey::mayBeLock).toList()) {
        MomentCursor found = now.cursorFrom(old.key());
        boolean exists = found.next() && found.key().equals(old.key());
        if (old.use() == LeasedKey.Use.DATA) {
          if (!exists || found.lease() == 0) {
            unheld.add(old);
          } else if (found.lease() != old.lease()) {
            stale.add(old.stale(StaleLocks.Fate.DISPUTED));
          }
        } else if (!exists) {
          gone.add(old);
        } else if (old.isTakenBy(found.lease(), found.value())) {
          stale.add(old.stale(StaleLocks.Fate.MOVED));
        }
      }
    }
    if (!gone.isEmpty()) {
      Set<Long> living = later.leases().keySet();
      JointDeletions joint =
          new JointDeletions(
              gone,
              leased,
              (lease, revision) -> revision <= knownRevision && living.contains(lease));
      boolean hasGap = between.read(joint).isPresent();
      joint.finish();
      for (LeasedKey old : gone) {
        if (!joint.includes(old.key())) {
          boolean isUnseen = hasGap && !joint.hasSeenEndOf(old.key());
          stale.add(old.stale(isUnseen ? StaleLocks.Fate.VANISHED : StaleLocks.Fate.DELETED));
        }
      }
    }
    return new StaleLocks(stale, Optional.empty()).and(findHeldMeanwhile(unheld, between));
  }

  /// {@return those keys that another lease has held, although none holds them in the end}
  private static StaleLocks findHeldMeanwhile(List<LeasedKey> data, LaterRows between)
      throws IOException {
    if (data.isEmpty()) {
      return StaleLocks.NONE;
    }
    StaleLocks held = RecentChanges.compare(data, between);
    return new StaleLocks(
        held.locks(),
        held.failure()
            .map(gap ->
                "%s, in which another lease may have held %s"
                    .formatted(
                        gap,
                        ListText.ofFirst(
                            data.stream().map(one -> one.key().toString()).toList()))));
  }
}
