package io.fireweed.restore.locks;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.EndedLeases;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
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
import java.util.Comparator;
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
/// A restore that goes back revives old locks, so the newest backup alone would hide them. The end
/// of each history that such a restore has left behind is compared too.
///
/// @param selection the keys that are restored
public record LockSearch(Predicate<Bytes> selection) {
  public static final LockSearch OF_ALL_KEYS = new LockSearch(_ -> true);

  /// Compares an earlier revision of a db with its newest.
  public StaleLocks inFile(History db, long revision) throws IOException {
    return revision < db.revision()
        ? compare(
            leased(db, revision),
            db,
            leases(db.leases(), db, db.revision()),
            LaterRows.inFile(db, revision))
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
            return compare(
                leased,
                db,
                leases(later.point().metadata().leases(), db, state.chain().revision()),
                later.rowsUpTo(end));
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
      leased = leased(db, db.revision());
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

  private List<LeasedKey> leased(History db, long revision) {
    List<LeasedKey> leased = new ArrayList<>();
    try (Moment moment = db.at(revision, KeyRange.all())) {
      for (MomentCursor keys = moment.cursor(); keys.next(); ) {
        if (keys.lease() != 0) {
          boolean mayBeLock = selection.test(keys.key()) && !isOfKubernetes(keys);
          leased.add(
              new LeasedKey(
                  keys.key(),
                  keys.lease(),
                  leased.size(),
                  keys.lastPut(),
                  Crc32c.of(keys.value()),
                  mayBeLock));
        }
      }
    }
    return leased;
  }

  private static boolean isOfKubernetes(MomentCursor keys) {
    return Metadata.findKey(keys.key(), Bytes.of(keys.value()))
        .filter(ObjectKey::isNoise)
        .isPresent();
  }

  /// @param then the times to live of the point's leases, in seconds
  /// @param knownRevision the later state has the leases that existed at this revision
  private static JointDeletions.Leases leases(
      Map<Long, Long> then, History later, long knownRevision) {
    Set<Long> living = later.leases().keySet();
    return (lease, revision) ->
        EndedLeases.isLong(then.getOrDefault(lease, 0L))
            || (revision <= knownRevision && living.contains(lease));
  }

  private static StaleLocks compare(
      List<LeasedKey> leased, History later, JointDeletions.Leases leases, LaterRows between)
      throws IOException {
    List<StaleLocks.Lock> stale = new ArrayList<>();
    List<LeasedKey> gone = new ArrayList<>();
    try (Moment now = later.at(later.revision(), KeyRange.all())) {
      for (LeasedKey old : leased.stream().filter(LeasedKey::mayBeLock).toList()) {
        MomentCursor found = now.cursorFrom(old.key());
        if (!found.next() || !found.key().equals(old.key())) {
          gone.add(old);
        } else if (old.isTakenBy(found.lease(), found.value())) {
          stale.add(old.stale(StaleLocks.Fate.MOVED));
        }
      }
    }
    if (!gone.isEmpty()) {
      JointDeletions joint = new JointDeletions(gone, leased, leases);
      boolean hasGap = between.read(joint).isPresent();
      joint.finish();
      for (LeasedKey old : gone) {
        if (!joint.includes(old.key())) {
          boolean isUnseen = hasGap && !joint.hasSeenEndOf(old.key());
          stale.add(old.stale(isUnseen ? StaleLocks.Fate.VANISHED : StaleLocks.Fate.DELETED));
        }
      }
    }
    stale.sort(Comparator.comparingInt(StaleLocks.Lock::position));
    return new StaleLocks(stale, Optional.empty());
  }
}
