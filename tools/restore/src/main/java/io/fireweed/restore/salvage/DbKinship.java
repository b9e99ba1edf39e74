package io.fireweed.restore.salvage;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.wal.LogPiece;
import java.io.IOException;
import java.util.Collections;
import java.util.OptionalLong;
import java.util.Set;

/// Whether a db and a log are of one history.
///
/// The rows decide, where the two share writes. Where they share none, a db of another cluster is
/// known by its members, and a db from before or after a restore by the term of its last entry. A
/// db does not contradict the log by lacking its term, as in 3.4, by being ahead of a log that has
/// lost its end, or by being older than the log's first entry. The db of a member that 3.4 restored
/// names the old members until the new ones have started.
sealed interface DbKinship {
  /// The newest rows are what the log wrote.
  record Shown() implements DbKinship {}

  /// Nothing speaks against it.
  record Possible() implements DbKinship {}

  /// Nothing contradicts, but the db has none of the writes that the log may have made. That fits
  /// only if the conditions of all those transactions failed.
  record Unshown() implements DbKinship {}

  /// The log did not lead to this db.
  ///
  /// @param reason what shows it
  record Excluded(String reason) implements DbKinship {}

  /// Compares a db with its own member's log. Up to the db's index, the entries of that log are the
  /// ones that the member has applied.
  static DbKinship ofOwn(Disk disk, DbEvidence.Whole db, LogEvidence.Present log)
      throws IOException {
    OptionalLong there = log.pieceAt(db.index()).termAt(db.index());
    boolean isReflected = there.isPresent() && (db.term().isEmpty() || db.term().equals(there));
    return of(disk, db, log, isReflected ? db.index() : log.survey().committedIndex());
  }

  /// Compares a db with the log of another member. That log may end with entries that a later
  /// leader has replaced without its knowledge. Equal terms rule that out.
  static DbKinship of(Disk disk, DbEvidence.Whole db, LogEvidence.Present log) throws IOException {
    return of(disk, db, log, shared(db, log));
  }

  /// Compares only the rows, for a db that has a log of its own. The members are no clue here,
  /// because the log of a new or lagging member may name none of them.
  static RowTrace.Verdict byRows(Disk disk, DbEvidence.Whole db, LogEvidence.Present log)
      throws IOException {
    return RowTrace.of(disk, db, log.pieceAt(db.index()), start(disk, log), shared(db, log));
  }

  /// {@return the first entry from which on the log alone decides what its member's db gains}
  private static long start(Disk disk, LogEvidence.Present log) throws IOException {
    return Math.max(log.restoredUpTo().orElse(0), log.forcedUpTo(disk)) + 1;
  }

  private static long shared(DbEvidence.Whole db, LogEvidence.Present log) {
    OptionalLong there = log.pieceAt(db.index()).termAt(db.index());
    boolean isSame = there.isPresent() && db.term().equals(there);
    return isSame ? db.index() : log.survey().committedIndex();
  }

  /// @param shared up to where the log holds what was committed
  private static DbKinship of(Disk disk, DbEvidence.Whole db, LogEvidence.Present log, long shared)
      throws IOException {
    long restored = log.restoredUpTo().orElse(0);
    if (restored > 0 && db.index() <= restored) {
      if (db.index() < restored) {
        return new Excluded(
            "it ends with entry %d, and the log begins with a restore up to entry %d"
                .formatted(db.index(), restored));
      }
      return isAsIfFounded(db, log, restored) ? new Unshown() : new Possible();
    }
    LogPiece piece = log.pieceAt(db.index());
    return switch (RowTrace.of(disk, db, piece, start(disk, log), shared)) {
      case SHOWN -> new Shown();
      case CONTRADICTED -> new Excluded("its newest rows are not what the log wrote");
      case OPEN -> byIds(disk, db, log, piece, new Possible());
      case UNSHOWN -> byIds(disk, db, log, piece, new Unshown());
    };
  }

  /// Whether the db has no row, although the log goes on after a restore. Hardly anybody restores
  /// an empty snapshot, and the db of a new cluster of the same size looks the same.
  private static boolean isAsIfFounded(
      DbEvidence.Whole db, LogEvidence.Present log, long restored) {
    return db.revision() == 0 && log.survey().log().lastIndex() > restored;
  }

  private static DbKinship byIds(
      Disk disk, DbEvidence.Whole db, LogEvidence.Present log, LogPiece piece, DbKinship otherwise)
      throws IOException {
    Set<Long> known = log.members(disk);
    if (!db.members().isEmpty() && Collections.disjoint(known, db.members())) {
      return new Excluded("it names members of which the log knows none");
    }
    OptionalLong term = piece.termAt(db.index());
    boolean isOther =
        db.index() <= log.survey().committedIndex()
            && db.term().isPresent()
            && term.isPresent()
            && !db.term().equals(term);
    return isOther
        ? new Excluded(
            "its entry %d is of term %d, that of the log of term %d"
                .formatted(db.index(), db.term().getAsLong(), term.getAsLong()))
        : otherwise;
  }
}
