package io.fireweed.restore.salvage;

import io.fireweed.format.snap.SnapName;
import io.fireweed.restore.salvage.BaseCandidate.Lineage;
import io.fireweed.restore.salvage.BaseCandidate.Source;
import java.util.OptionalLong;

/// An entry that a file knows to be committed: a commit record, a db, a `.snap`.
///
/// @param term nothing, where neither that file nor the log beside it says it
record KnownCommitted(long index, OptionalLong term) {
  static final KnownCommitted NONE = new KnownCommitted(0, OptionalLong.empty());

  /// {@return the highest entry that the files of a directory know to be committed}
  static KnownCommitted of(Survivor survivor) {
    KnownCommitted highest = inLog(survivor, survivor.certainIndex());
    for (DbEvidence.Whole db : survivor.wholeDbs()) {
      highest = highest.or(of(survivor, db));
    }
    for (SnapName file : survivor.orphanedSnapshots()) {
      highest = highest.or(new KnownCommitted(file.index(), OptionalLong.of(file.term())));
    }
    return highest;
  }

  /// {@return the last entry that a db of a directory reflects}
  static KnownCommitted of(Survivor survivor, DbEvidence.Whole db) {
    KnownCommitted logged = inLog(survivor, db.index());
    return logged.term().isPresent() ? logged : new KnownCommitted(db.index(), db.term());
  }

  /// {@return the last entry that an older snapshot reflects} A cluster that was restored from the
  /// snapshot numbers its entries anew.
  static KnownCommitted of(BaseCandidate base) {
    return base.source() instanceof Source.Snapshot(_, Lineage lineage)
            && lineage != Lineage.RESTORED
        ? new KnownCommitted(base.index(), base.term())
        : NONE;
  }

  private static KnownCommitted inLog(Survivor survivor, long index) {
    return new KnownCommitted(
        index,
        survivor.soundFragments().stream()
            .map(fragment -> fragment.termAt(index))
            .filter(OptionalLong::isPresent)
            .reduce((_, later) -> later)
            .orElse(OptionalLong.empty()));
  }

  /// {@return the higher of two, with the term if either knows it}
  KnownCommitted or(KnownCommitted other) {
    if (index != other.index) {
      return index > other.index ? this : other;
    }
    return term.isPresent() ? this : other;
  }
}
