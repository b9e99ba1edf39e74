package io.fireweed.restore.salvage;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds out whether a restore may have raised a cluster's revisions by an amount that no file
/// shows. Logs hold no revisions. So only a db from after the restore rules that out, or a log that
/// goes back to the founding of an empty cluster.
public final class HiddenBump {
  private HiddenBump() {}

  /// {@return why these directories may hide one}
  public static Optional<String> find(Disk disk, List<MemberDir> places) throws IOException {
    List<Survivor> survivors = new ArrayList<>();
    for (MemberDir place : places) {
      survivors.add(Survivor.look(disk, survivors.size(), place));
    }
    for (Survivor survivor : survivors) {
      if (survivor.log() instanceof LogEvidence.Present log
          && (log.beginsWithARestore() || lacksItsBeginning(log))
          && !hasOwnDb(survivor, log)
          && !ledToAny(disk, log, survivors)) {
        return Optional.of(
            (log.beginsWithARestore()
                    ? "the logs begin with a restore"
                    : "the logs have lost their beginning, which may have been a restore")
                + ", and no db tells how far that was bumped");
      }
    }
    return Optional.empty();
  }

  private static boolean lacksItsBeginning(LogEvidence.Present log) {
    return log.pieces().stream().noneMatch(piece -> piece.contains(1));
  }

  /// A db that nothing contradicts counts as the log's own only if the log reaches the db's index.
  private static boolean hasOwnDb(Survivor survivor, LogEvidence.Present log) {
    return survivor.wholeDbs().stream()
        .filter(db -> db.kin() != DbEvidence.Kin.UNSHOWN)
        .anyMatch(db -> log.pieceAt(db.index()).termAt(db.index()).isPresent());
  }

  private static boolean ledToAny(Disk disk, LogEvidence.Present log, List<Survivor> survivors)
      throws IOException {
    for (Survivor survivor : survivors) {
      for (DbEvidence.Whole db : survivor.wholeDbs()) {
        if (DbKinship.of(disk, db, log) instanceof DbKinship.Shown) {
          return true;
        }
      }
    }
    return false;
  }
}
