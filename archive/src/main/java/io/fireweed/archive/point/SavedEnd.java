package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.DbRows;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.hash.HashKv;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/// Compares the last revision of a db with the backups, which may have it when a compaction has
/// taken it from every later db.
public final class SavedEnd {
  private SavedEnd() {}

  /// {@return whether the folder that goes furthest has the same; nothing if it has none}
  public static Optional<Boolean> isOf(ReadTx db, Catalog catalog, Line line) throws IOException {
    long revision = HashKv.currentRevision(db);
    Position own =
        Chain.tip(
            catalog.repository().keys(),
            new DbRows(db),
            revision,
            () -> Math.max(0, MetaRows.of(db).compactMain()));
    Folder folder =
        Collections.max(line.folders(), Comparator.comparingLong(Folder::savedRevision));
    return catalog.findPosition(folder, revision).flatMap(own::hasRowsOf);
  }
}
