package io.fireweed.restore.later;

import io.fireweed.archive.health.Gap;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.RowListener;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.wire.Origin;
import java.util.Optional;

/// Hands the rows of a timeline to a [LaterRows.Reader], and notes what the backups lack.
final class TimelineRows implements RowListener {
  private final LaterRows.Reader reader;
  private final KeyValueView view = new KeyValueView();
  private final Origin where = new Origin("a row", 0);
  private Optional<String> unread = Optional.empty();

  TimelineRows(LaterRows.Reader reader) {
    this.reader = reader;
  }

  Optional<String> findUnread() {
    return unread;
  }

  @Override
  public void row(Row row, WriteTime seen) {
    view.require(row.value(), 0, row.value().byteSize(), where);
    reader.row(row.main(), view);
  }

  @Override
  public void kept(Row row, WriteTime seen) {
    row(row, seen);
  }

  @Override
  public void gap(Gap gap) {
    if (gap.isLoss()) {
      unread = Optional.of("the backups lack " + gap.told());
    }
  }

  @Override
  public void restored(Restoration restoration) {
    // A restored cluster keeps the ids of its leases, so its rows compare like any others.
  }

  @Override
  public boolean wantsMore() {
    return reader.wantsMore();
  }
}
