package io.fireweed.restore.salvage;

import io.fireweed.format.disk.Disk;
import io.fireweed.restore.salvage.DbEvidence.Kin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Compares the members' dbs with each other, for those dbs that their own logs do not confirm.
/// Such a db is left aside if it differs from a confirmed db, and counts as confirmed if it agrees
/// with one. It is also compared with the logs of the other members.
///
/// Confirmed dbs are compared by [ValueComparison], up to where two of one history may have gone
/// different ways: see [io.fireweed.storage.apply.ApplyRules.FailingReads].
///
/// @param survivors with what was found about their dbs
record DbComparison(List<Survivor> survivors) {
  static DbComparison of(Disk disk, List<Survivor> survivors) throws IOException {
    List<Survivor> compared = new ArrayList<>();
    for (Survivor survivor : survivors) {
      List<DbEvidence> dbs = new ArrayList<>();
      for (DbEvidence given : survivor.dbs()) {
        DbEvidence db = byOtherLogs(disk, given, survivor, survivors);
        boolean isInDoubt = db instanceof DbEvidence.Whole whole && whole.kin() == Kin.UNSHOWN;
        dbs.add(isInDoubt ? settle(disk, (DbEvidence.Whole) db, survivors) : db);
      }
      compared.add(survivor.withDbs(dbs));
    }
    return new DbComparison(ValueComparison.of(disk, compared));
  }

  private static DbEvidence byOtherLogs(
      Disk disk, DbEvidence given, Survivor owner, List<Survivor> survivors) throws IOException {
    if (!(given instanceof DbEvidence.Whole db)) {
      return given;
    }
    Set<RowTrace.Verdict> verdicts = EnumSet.noneOf(RowTrace.Verdict.class);
    for (Survivor other : survivors) {
      if (other.number() != owner.number() && other.log() instanceof LogEvidence.Present log) {
        verdicts.add(DbKinship.byRows(disk, db, log));
        if (verdicts.contains(RowTrace.Verdict.CONTRADICTED)) {
          return db.leftAside(
              "its newest rows are not what the log of " + other.place().dataDir() + " wrote");
        }
      }
    }
    boolean isUnshown =
        verdicts.contains(RowTrace.Verdict.UNSHOWN) && !verdicts.contains(RowTrace.Verdict.SHOWN);
    return isUnshown && db.kin() != Kin.SHOWN ? db.with(Kin.UNSHOWN) : db;
  }

  private static DbEvidence settle(Disk disk, DbEvidence.Whole db, List<Survivor> survivors)
      throws IOException {
    DbEvidence found = db;
    for (Survivor survivor : survivors) {
      for (DbEvidence.Whole other : survivor.wholeDbs()) {
        if (other.kin() != Kin.SHOWN) {
          continue;
        }
        switch (StateComparison.of(disk, db, other)) {
          case StateComparison.Same() -> found = db.with(Kin.SHOWN);
          case StateComparison.NothingShared() -> {}
          case StateComparison.Different(long revision) -> {
            return db.leftAside("its revision " + revision + " is not that of " + other.path());
          }
        }
      }
    }
    return found;
  }
}
