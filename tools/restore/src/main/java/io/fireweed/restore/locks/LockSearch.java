package io.fireweed.restore.locks;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment.AtRevision;
import io.fireweed.archive.catalog.Moment.Latest;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.ConflictException;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.restore.history.History;
import io.fireweed.restore.history.Moment;
import io.fireweed.restore.history.MomentCursor;
import io.fireweed.storage.mvcc.KeyRange;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Finds the [StaleLocks] of a point.
///
/// The full search compares two states, because the changes between them may have expired. A key
/// that is back on its old lease is not stale. The events and master leases of Kubernetes are
/// ignored: they expire all the time, and grant nothing.
///
/// A restore that goes back revives old locks, so the newest backup alone would hide them. The end
/// of each history that such a restore has left behind is compared too.
///
/// @param selection the keys that are restored
public record LockSearch(LockPolicy policy, Predicate<Bytes> selection) {
  public static LockSearch ofAllKeys(LockPolicy policy) {
    return new LockSearch(policy, _ -> true);
  }

  /// A key of the point that has a lease.
  record Leased(Bytes key, long lease, int position, Revision row) {
    StaleLocks.Lock stale(StaleLocks.Fate fate) {
      return new StaleLocks.Lock(key, position, row, fate);
    }
  }

  /// Compares an earlier revision of a db with its newest.
  public StaleLocks inFile(History db, long revision) {
    return revision < db.revision() ? compare(leased(db, revision), db) : StaleLocks.NONE;
  }

  /// Compares a point with the newest backup of its cluster, or of the cluster that has replaced
  /// it, and with the [ClusterGenerations#deadEnds] between them. They are built only if the point
  /// has a key that could be stale.
  ///
  /// @throws Fault if the newest backup cannot be built, and the policy is to leave the keys out
  public StaleLocks inBackups(Catalog catalog, BuiltPoint point, Scratch scratch, Progress progress)
      throws IOException {
    return search(
        catalog,
        point,
        scratch,
        (leased, history, isHeir) -> {
          PointRequest request =
              new PointRequest(
                  new Latest(),
                  Optional.of(history),
                  PointRequest.Shape.COMPACTED,
                  PointRequest.Dissent.REFUSED);
          try (Scratch aside = new Scratch(Files.createDirectory(scratch.fresh("newest")))) {
            BuiltPoint newest =
                new PointBuilder(catalog, request, aside, progress).build(List.of());
            if (!isHeir && newest.revision() <= point.revision()) {
              throw new CorruptException(
                  "no backup after revision %d can be read".formatted(point.revision()));
            }
            try (History db =
                History.open(aside.disk(), newest.examination(), History.Trust.PROVEN)) {
              return compare(leased, db);
            }
          }
        });
  }

  /// Searches again after [#inBackups], and builds no db, because clients are waiting by now. It
  /// may miss keys that the first search has found.
  ///
  /// @param searched when the first search ran
  public static StaleLocks inRecentChanges(
      Catalog catalog, BuiltPoint point, Instant searched, Scratch scratch, Progress progress)
      throws IOException {
    return ofAllKeys(LockPolicy.KEEP)
        .search(
            catalog,
            point,
            scratch,
            (leased, history, _) -> {
              long last =
                  new ClusterGenerations(catalog)
                      .choose(new Latest(), Optional.of(history))
                      .lastRevision();
              long after = RecentChanges.start(catalog.folders(), point.revision(), last, searched);
              Period period =
                  new Period(
                      new Period.Start.After(new AtRevision(after)),
                      new Latest(),
                      Optional.of(history));
              try (Timeline timeline = Timeline.open(catalog, period, scratch, progress)) {
                return RecentChanges.compare(leased, timeline);
              }
            });
  }

  private interface Comparison {
    /// @param history whose newest backup is compared
    /// @param isHeir whether that history has replaced the point's
    StaleLocks of(List<Leased> leased, String history, boolean isHeir) throws IOException;
  }

  private StaleLocks search(
      Catalog catalog, BuiltPoint point, Scratch scratch, Comparison comparison)
      throws IOException {
    try {
      ClusterGenerations generations = new ClusterGenerations(catalog);
      ClusterGeneration own =
          generations.choose(new Latest(), Optional.of(point.chain().folder().id()));
      Optional<String> heir = generations.findSuccessor(own).map(Folder::id);
      if (heir.isEmpty() && own.lastRevision() <= point.revision()) {
        return StaleLocks.NONE;
      }
      List<Leased> leased;
      try (History db = History.open(scratch.disk(), point.examination(), History.Trust.NONE)) {
        leased = leased(db, db.revision());
      }
      if (leased.isEmpty()) {
        return StaleLocks.NONE;
      }
      StaleLocks stale = comparison.of(leased, heir.orElse(own.id()), heir.isPresent());
      for (ClusterGeneration left : generations.deadEnds(own)) {
        if (left.lastRevision() > point.revision()) {
          stale = stale.and(inDeadEnd(comparison, leased, left.id(), !left.equals(own)));
        }
      }
      return stale;
    } catch (Fault | IOException failure) {
      if (failure instanceof InterruptedIOException || Thread.currentThread().isInterrupted()) {
        throw failure;
      }
      if (policy == LockPolicy.KEEP) {
        return new StaleLocks(List.of(), Optional.of(FailureText.of(failure)));
      }
      if (failure instanceof Fault fault) {
        throw withWayOn(fault);
      }
      throw failure;
    }
  }

  /// A replaced history expires in the end, so its lack must not stop a restore.
  private static StaleLocks inDeadEnd(
      Comparison comparison, List<Leased> leased, String history, boolean isHeir)
      throws IOException {
    try {
      return comparison.of(leased, history, isHeir);
    } catch (CorruptException | NotFoundException | RefusedException unread) {
      return new StaleLocks(
          List.of(),
          Optional.of(
              "the end of history %s cannot be read: %s"
                  .formatted(Bytes.ofUtf8(history), FailureText.of(unread))));
    }
  }

  /// The point itself is sound, so the operator can still restore it with its locks.
  private static Fault withWayOn(Fault cause) {
    String message =
        "cannot leave out stale locks, because the newest backup cannot be built for comparison: "
            + FailureText.of(cause);
    Advice hint =
        Advice.of(
                "run the command again without --drop-stale-locks, and keep clients out until the restored leases have expired")
            .and(cause.hint().map(own -> Advice.of(". Or: ").and(own)).orElse(Advice.NONE));
    return switch (cause) {
      case CorruptException _, NotFoundException _ ->
          new CorruptException(cause.code().orElse(Code.BACKUP_DAMAGED), message, hint);
      case UnavailableException _ ->
          new UnavailableException(cause.code().orElse(Code.STORAGE_UNREACHABLE), message, hint);
      case RefusedException _, ConflictException _, UnsupportedException _ ->
          new RefusedException(cause.code().orElse(Code.STALE_LOCKS), message, hint);
    };
  }

  private List<Leased> leased(History db, long revision) {
    List<Leased> leased = new ArrayList<>();
    try (Moment moment = db.at(revision, KeyRange.all())) {
      int position = 0;
      for (MomentCursor keys = moment.cursor(); keys.next(); ) {
        if (keys.lease() != 0) {
          if (selection.test(keys.key()) && !isOfKubernetes(keys)) {
            leased.add(new Leased(keys.key(), keys.lease(), position, keys.lastPut()));
          }
          position++;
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

  private static StaleLocks compare(List<Leased> leased, History later) {
    List<StaleLocks.Lock> stale = new ArrayList<>();
    try (Moment now = later.at(later.revision(), KeyRange.all())) {
      for (Leased old : leased) {
        MomentCursor found = now.cursorFrom(old.key());
        boolean exists = found.next() && found.key().equals(old.key());
        if (!exists || found.lease() != old.lease()) {
          StaleLocks.Fate fate = exists ? StaleLocks.Fate.MOVED : StaleLocks.Fate.DELETED;
          stale.add(old.stale(fate));
        }
      }
    }
    return new StaleLocks(stale, Optional.empty());
  }
}
