package io.fireweed.restore.point;

import io.fireweed.archive.point.SavedEnd;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.restore.compare.RestoreGraph;
import java.io.IOException;
import java.util.Optional;

/// Detects a db that is not ahead of a restore point, but has diverged from it.
///
/// @param point the db of `saved`
record OtherWrites(RepositoryPoint saved, ReadTx point) {
  /// {@return what the point lacks of a state, in words that follow its name}
  Optional<String> findIn(ReadTx state) throws IOException {
    long revision = HashKv.currentRevision(state);
    long reached = HashKv.currentRevision(point);
    // What lies before a bump was left behind by a restore, on purpose.
    if (revision > reached || RestoreGraph.isBumpBetween(revision, reached)) {
      return Optional.empty();
    }
    return switch (Ancestry.of(
        state,
        point,
        new SavedEnd(state, saved.catalog()).compareWith(saved.built().generation()))) {
      case DIFFERS ->
          Optional.of(
              " has other writes up to its revision %d than this point, which is %d"
                  .formatted(revision, reached));
      case HAS_OTHER_USERS -> Optional.of(" has changes of users or roles that this point lacks");
      case CONTAINED, AHEAD, USERS_UNSHOWN, UNSHOWN, KEYS_GONE -> Optional.empty();
    };
  }
}
