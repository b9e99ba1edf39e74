package io.fireweed.recovery.point;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.DbRows;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.recovery.directory.RevisionCeiling;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/// Whether a committed state that is not beyond the point of a repository has gone another way.
///
/// @param point the db of `saved`
record OtherWrites(RepositoryPoint saved, ReadTx point) {
  /// {@return what the point lacks of a state, in words that follow its name}
  Optional<String> findIn(ReadTx state) throws IOException {
    long revision = HashKv.currentRevision(state);
    long reached = HashKv.currentRevision(point);
    // What lies before a bump was left behind by a restore, on purpose.
    if (revision > reached || reached - revision >= RevisionCeiling.MARGIN / 2) {
      return Optional.empty();
    }
    return switch (Ancestry.of(state, point, findSaved(state, revision))) {
      case DIFFERS ->
          Optional.of(
              " has other writes up to its revision %d than this point, which is %d"
                  .formatted(revision, reached));
      case HAS_OTHER_USERS -> Optional.of(" has changes of users or roles that this point lacks");
      case CONTAINED, AHEAD, USERS_UNSHOWN, UNSHOWN -> Optional.empty();
    };
  }

  /// The point is compacted, so often only the backups still have the state's last revision.
  private Optional<Boolean> findSaved(ReadTx state, long revision) throws IOException {
    Position own =
        Chain.tip(
            saved.catalog().repository().keys(),
            new DbRows(state),
            revision,
            () -> Math.max(0, MetaRows.of(state).compactMain()));
    Folder folder =
        Collections.max(
            saved.built().line().folders(), Comparator.comparingLong(Folder::savedRevision));
    for (ObjectName name : folder.holders(revision)) {
      try {
        return own.hasRowsOf(saved.catalog().position(folder, name, revision));
      } catch (Fault unread) {
        // Another object may hold it.
      }
    }
    return Optional.empty();
  }
}
