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
/// known by its members, and one of another life by the term of its last entry. No contradiction
/// are: a db that does not know its term, as those of 3.4; one that is ahead of its log, since the
/// log lost its end; and one whose entries the log no longer has. The db of a member that 3.4
/// restored names the old members until the new ones have started.
sealed interface DbKinship {
  /// The newest rows are what the log wrote.
  record Shown() implements DbKinship {}

  /// Nothing speaks against it.
  record Possible() implements DbKinship {}

  /// Nothing speaks against it, but what the log may have written is not there: all conditions of
  /// its transactions would have to have failed.
  record Unshown() implements DbKinship {}

  /// The log did not lead to this db.
  ///
  /// @param reason what shows it
  record Excluded(String reason) implements DbKinship {}

  /// Compares a db with the log beside it, whose entries up to the db's index are those that it
  /// reflects, if any are.
  static DbKinship ofOwn(Disk disk, DbEvidence.Whole db, LogEvidence.Present log)
      throws IOException {
    OptionalLong there = log.pieceAt(db.index()).termAt(db.index());
    boolean isReflected = there.isPresent() && (db.term().isEmpty() || db.term().equals(there));
    return of(disk, db, log, isReflected ? db.index() : log.survey().committedIndex());
  }

  /// Compares a db with the log of another member. That may end with entries which a leader took
  /// back, of whom it knows nothing; where the terms are equal they were not.
  static DbKinship of(Disk disk, DbEvidence.Whole db, LogEvidence.Present log) throws IOException {
    return of(disk, db, log, shared(db, log));
  }

  /// The same by rows alone, for a db that has a log of its own: that of a newcomer or of a member
  /// far behind may know none of its members.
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

  /// A db that holds no key at the end of the restore: hardly anybody restores nothing, and that of
  /// a newly founded cluster of the same size looks the same.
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
