package io.fireweed.restore.salvage;

import io.fireweed.format.datadir.FileRole;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.MemberFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.snap.SnapName;
import io.fireweed.format.snap.SnapSurvey;
import io.fireweed.format.snap.SnapSurvey.Finding;
import io.fireweed.format.wal.LogMark;
import io.fireweed.format.wal.SnapshotPoint;
import io.fireweed.format.wal.WalFinding;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One data directory and everything it offers.
///
/// @param number its place among the directories given, from 0
/// @param place where its files are
/// @param dbs `member/snap/db` first, then dbs received from a leader, newest first
/// @param log its WAL
/// @param raftSnapshots its `.snap` files
/// @param mark whether the log reaches as far as it was durable
public record Survivor(
    int number,
    MemberDir place,
    List<DbEvidence> dbs,
    LogEvidence log,
    Optional<SnapSurvey> raftSnapshots,
    MarkEvidence mark) {
  public Survivor {
    dbs = List.copyOf(dbs);
  }

  /// The voters at a position of the log, as a file says them.
  record KnownVoters(LogPosition at, ConfState voters) {}

  /// Looks at a directory without changing it.
  ///
  /// @throws io.fireweed.format.fault.NotFoundException if it is not a data directory
  /// @throws io.fireweed.format.fault.RefusedException if a member runs on it
  public static Survivor look(Disk disk, int number, MemberDir place) throws IOException {
    if (!place.hasOnlyItsLog(disk)) {
      place.requireMember(disk);
    }
    requireReadable(disk, place);
    place.requireFree(disk);
    List<DbEvidence> dbs = new ArrayList<>(List.of(DbTriage.look(disk, place.db())));
    for (MemberFile file : place.files(disk).reversed()) {
      if (file.role() == FileRole.RECEIVED_DB) {
        dbs.add(DbTriage.look(disk, file.path()));
      }
    }
    LogEvidence log = LogEvidence.look(disk, place.walDir());
    for (int i = 0; i < dbs.size(); i++) {
      dbs.set(i, beside(disk, dbs.get(i), log));
    }
    Optional<SnapSurvey> raftSnapshots =
        disk.kind(place.snapDir()) == FileKind.DIRECTORY
            ? Optional.of(SnapSurvey.scan(disk, place.snapDir(), validPoints(log)))
            : Optional.empty();
    MarkEvidence mark = MarkEvidence.look(disk, place.durableMark(), log);
    return new Survivor(number, place, dbs, log, raftSnapshots, mark);
  }

  /// A file that this user may not read must not be mistaken for a damaged file.
  private static void requireReadable(Disk disk, MemberDir place) throws IOException {
    for (MemberFile file : place.files(disk)) {
      switch (file.role()) {
        case DB, RECEIVED_DB, WAL_SEGMENT, RAFT_SNAPSHOT, DURABLE_MARK -> {
          try (DiskFile _ = disk.openRead(file.path())) {
            // It is enough that the file opens.
          } catch (AccessDeniedException denied) {
            throw denied;
          } catch (IOException | Fault told) {
            // Other failures are reported as damage when the file is read.
          }
        }
        default -> {}
      }
    }
  }

  /// {@return the same with other findings about its dbs}
  Survivor withDbs(List<DbEvidence> others) {
    return new Survivor(number, place, others, log, raftSnapshots, mark);
  }

  Survivor withNumber(int other) {
    return new Survivor(other, place, dbs, log, raftSnapshots, mark);
  }

  private static DbEvidence beside(Disk disk, DbEvidence db, LogEvidence log) throws IOException {
    if (!(db instanceof DbEvidence.Whole whole && log instanceof LogEvidence.Present present)) {
      return db;
    }
    return switch (DbKinship.ofOwn(disk, whole, present)) {
      case DbKinship.Shown() -> whole.with(DbEvidence.Kin.SHOWN);
      case DbKinship.Possible() -> whole;
      case DbKinship.Unshown() -> whole.with(DbEvidence.Kin.UNSHOWN);
      case DbKinship.Excluded(String reason) -> whole.leftAside(reason);
    };
  }

  /// {@return the member's id, as its WAL says it}
  public Optional<Long> memberId() {
    return log instanceof LogEvidence.Present present
        ? Optional.of(present.metadata().nodeId())
        : Optional.empty();
  }

  /// {@return why the durable mark shows that the log may be too short}
  public Optional<String> markObjection() {
    return switch (mark) {
      case MarkEvidence.NoObjection() -> Optional.empty();
      case MarkEvidence.EndLost(LogMark lost) ->
          Optional.of(
              place.durableMark() + ": the log once reached " + lost + ", but now ends earlier");
      case MarkEvidence.Damaged(String damage) ->
          Optional.of(damage + "; so the log may have lost its end");
    };
  }

  /// {@return what shows that its log has lost entries} etcd may start on it all the same, and then
  /// drops all behind the damage.
  public Optional<String> findLogDamage() {
    if (!(log instanceof LogEvidence.Present(var survey, _, _))) {
      return Optional.empty();
    }
    long end = survey.log().lastIndex();
    return survey.findings().stream()
        .filter(finding -> finding.severity() == WalFinding.Severity.DAMAGE)
        .filter(finding -> !(finding instanceof WalFinding.PaddingNotZero))
        .map(WalFinding::message)
        .findFirst()
        .or(() ->
            dbs.getFirst() instanceof DbEvidence.Whole db && db.index() > end
                ? Optional.of(
                    "the db ends with entry %d, the log with entry %d".formatted(db.index(), end))
                : Optional.empty());
  }

  /// {@return whether a forced start has written over entries that only its lost db had}
  ///
  /// @param base the index of the state that takes the db's place
  public boolean lacksForcedOver(Disk disk, long base) throws IOException {
    return wholeDbs().isEmpty()
        && log instanceof LogEvidence.Present present
        && present.forcedUpTo(disk) > base;
  }

  /// {@return the whole states among its dbs}
  List<DbEvidence.Whole> wholeDbs() {
    return dbs.stream()
        .filter(DbEvidence.Whole.class::isInstance)
        .map(DbEvidence.Whole.class::cast)
        .toList();
  }

  /// {@return whether its log is whole to its end, so that it lacks nothing it ever acknowledged}
  ///
  /// A zeroed sector in the last record is harmless. A power cut leaves that of a record that was
  /// never synced, and so never acknowledged. The log is not whole if its last file ends inside a
  /// record or right after one, because etcd preallocates its segments. It is not whole either if
  /// it ends before an entry that this member's own files call committed, or if the member's
  /// durable mark is beyond its end or damaged.
  public boolean isWitness() {
    return log instanceof LogEvidence.Present present
        && mark instanceof MarkEvidence.NoObjection
        && present.survey().findings().stream().allMatch(WalFinding::isHarmless)
        && present.survey().hasRoomAtItsEnd()
        && present.survey().log().lastIndex() >= Math.max(certainIndex(), claimedIndex())
        && present.survey().log().lastIndex() >= foreignIndex();
  }

  /// {@return how far this directory reaches, for a choice among several of one member}
  LogPosition end() {
    long term = 0;
    long marked = mark instanceof MarkEvidence.EndLost(LogMark lost) ? lost.index() : 0;
    long index = Math.max(marked, Math.max(certainIndex(), claimedIndex()));
    if (log instanceof LogEvidence.Present present) {
      for (LogFragment fragment : present.fragments(number)) {
        term = Math.max(term, fragment.end().term());
        index = Math.max(index, fragment.last());
      }
    }
    for (DbEvidence.Whole db : wholeDbs()) {
      term = Math.max(term, db.term().orElse(0));
    }
    return new LogPosition(term, index);
  }

  /// {@return the fragments of its log that stand before any gap}
  List<LogFragment> soundFragments() {
    if (!(log instanceof LogEvidence.Present present)) {
      return List.of();
    }
    long islands = present.survey().islands().stream().filter(piece -> !piece.isEmpty()).count();
    List<LogFragment> all = present.fragments(number);
    return all.subList(0, all.size() - (int) islands);
  }

  /// Whether its log holds an entry, or a raft snapshot at or above it.
  boolean holds(KnownCommitted entry) {
    if (!(log instanceof LogEvidence.Present present)) {
      return false;
    }
    boolean hasSnapshot =
        present.survey().validSnapshots().stream()
            .anyMatch(point -> Long.compareUnsigned(point.index(), entry.index()) >= 0);
    return hasSnapshot
        || present.fragments(number).stream()
            .map(fragment -> fragment.termAt(entry.index()))
            .anyMatch(
                term -> term.isPresent() && (entry.term().isEmpty() || entry.term().equals(term)));
  }

  /// {@return the highest index that its files call committed}
  long certainIndex() {
    long certain =
        log instanceof LogEvidence.Present(var survey, _, _) ? survey.committedIndex() : 0;
    for (DbEvidence.Whole db : wholeDbs()) {
      certain = Math.max(certain, db.index());
    }
    return certain;
  }

  /// The highest index that a damaged db, or a `.snap` file without a record in the log, names. It
  /// proves no entry, the number may be what is damaged; but a log that ends before it is not known
  /// to be whole.
  private long claimedIndex() {
    long claimed = 0;
    for (DbEvidence db : dbs) {
      if (db instanceof DbEvidence.Damaged damaged) {
        claimed = Math.max(claimed, damaged.claimedIndex());
      }
    }
    for (SnapName file : orphanedSnapshots()) {
      claimed = Math.max(claimed, file.index());
    }
    return claimed;
  }

  /// The highest index of a db that contradicts the log. It may be another cluster's; but a damaged
  /// value contradicts too, and then the log went that far.
  private long foreignIndex() {
    return dbs.stream()
        .filter(DbEvidence.Foreign.class::isInstance)
        .mapToLong(db -> ((DbEvidence.Foreign) db).index())
        .max()
        .orElse(0);
  }

  /// {@return whole `.snap` files of which the log knows nothing: it lost its end, or the member
  /// died between the two. Only what is committed gets into one}
  List<SnapName> orphanedSnapshots() {
    return raftSnapshots.map(SnapSurvey::files).orElse(List.of()).stream()
        .filter(Finding.Orphan.class::isInstance)
        .map(file -> ((Finding.Orphan) file).name())
        .toList();
  }

  /// {@return the configurations that WAL snapshot records and `.snap` files name}
  List<KnownVoters> knownVoters() {
    List<KnownVoters> known = new ArrayList<>();
    for (SnapshotPoint point : validPoints(log)) {
      point
          .confState()
          .filter(state -> !state.voters().isEmpty())
          .ifPresent(state ->
              known.add(new KnownVoters(new LogPosition(point.term(), point.index()), state)));
    }
    for (Finding file : raftSnapshots.map(SnapSurvey::files).orElse(List.of())) {
      if (file instanceof Finding.Usable usable) {
        LogPosition at = new LogPosition(usable.name().term(), usable.name().index());
        known.add(new KnownVoters(at, usable.confState()));
      }
    }
    return known;
  }

  private static List<SnapshotPoint> validPoints(LogEvidence log) {
    return switch (log) {
      case LogEvidence.Present present -> present.survey().validSnapshots();
      case LogEvidence.Absent _ -> List.of();
    };
  }
}
