package io.fireweed.restore.later;

import io.fireweed.format.schema.KeyValueView;
import io.fireweed.restore.history.History;
import java.io.IOException;
import java.util.Optional;

/// The key changes after a point, from a repository or from the db that holds the point.
public interface LaterRows {
  /// Receives the changes in the order of their revisions.
  interface Reader {
    /// @param row valid until the call returns; a deletion has the version 0
    void row(long revision, KeyValueView row);

    /// {@return whether further rows could change its result}
    default boolean wantsMore() {
      return true;
    }
  }

  /// {@return which changes the reader could not get, if any}
  Optional<String> read(Reader reader) throws IOException;

  static LaterRows inFile(History db, long after) {
    return reader -> {
      db.forEachRowAfter(after, (row, revision) -> reader.row(revision, row));
      return Optional.empty();
    };
  }
}
