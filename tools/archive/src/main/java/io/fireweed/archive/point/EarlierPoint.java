package io.fireweed.archive.point;

import io.fireweed.archive.point.choose.ReplayPlan;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.point.write.Checkpoint;
import io.fireweed.archive.point.write.KeptLedger;
import io.fireweed.archive.point.write.PointWriter;
import io.fireweed.archive.rows.RowLedger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A shortcut that advances the point which the same command built before, for example by the
/// writes of a surviving disk.
final class EarlierPoint extends Shortcut {
  private final BuiltPoint point;

  EarlierPoint(BuiltPoint point) {
    this.point = point;
  }

  @Override
  protected Optional<BuiltPoint> follow(PointWriter writer) throws IOException {
    Path moved = writer.scratch().freshBeside(point.file(), "moved.db");
    try (RowLedger ledger = new RowLedger()) {
      Files.move(point.file(), moved);
      ReplayPlan plan = writer.chooser().plan();
      Optional<Checkpoint> from = point.checkpoint();
      if (from.isEmpty() || from.get().findMisfit(writer, plan).isPresent()) {
        return Optional.empty();
      }
      new KeptLedger(writer.scratch()).fill(ledger, moved);
      return Optional.of(writer.move(plan, from.get(), moved, ledger));
    } finally {
      Files.deleteIfExists(moved);
    }
  }
}
