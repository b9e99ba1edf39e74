package io.fireweed.archive.point.write;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Room;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// The ledger of the last point that was built for a member. If a surviving disk then adds writes,
/// the db need not be read again to advance it.
public record KeptLedger(Scratch scratch) {
  private static final String NAME = "point.ledger";

  /// @param ledger has exactly the rows of the point
  void keep(BuiltPoint point, RowLedger ledger) throws IOException {
    Path path = scratch.fresh(NAME);
    if (point.checkpoint().isPresent()
        && scratch.isAtDestination(point.file())
        && Room.fits(path, point.db().meta().sizeBytes())) {
      try (DiskFile file = scratch.disk().create(path)) {
        ledger.save(file, point.checkpoint().get().end().link());
      }
    }
  }

  /// Fills an empty ledger with the rows of a point, from the kept ledger or else from its db.
  public void fill(RowLedger ledger, Path db) throws IOException {
    Path path = scratch.pathOf(NAME);
    Optional<Bytes> link = Optional.empty();
    if (scratch.disk().exists(path)) {
      try (DiskFile file = scratch.disk().openRead(path)) {
        link = ledger.load(file);
      }
    }
    // The ledger of another point would fail the comparison with the checkpoint's hash.
    if (link.isEmpty()) {
      ledger.addAll(scratch.disk(), db);
    }
  }
}
