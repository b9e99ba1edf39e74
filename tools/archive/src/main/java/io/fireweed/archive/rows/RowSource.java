package io.fireweed.archive.rows;

import java.io.IOException;

/// Gives whole revisions, in ascending order.
public interface RowSource {
  /// Takes rows.
  @FunctionalInterface
  interface Sink {
    void take(Row row) throws IOException;
  }

  /// Hands over the rows of a revision, none if it is missing; returns when the last has come.
  void read(long revision, Sink sink) throws IOException;
}
