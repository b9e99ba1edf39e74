package io.fireweed.recovery.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.point.BuiltPoint;
import io.fireweed.archive.point.Scratch;
import io.fireweed.recovery.repository.OpenRepository;
import java.io.IOException;

/// `REPO@…` as a snapshot file, which goes when this is closed.
///
/// @param catalog of the point's cluster
public record RepositoryPoint(
    OpenRepository repository, Catalog catalog, Scratch scratch, BuiltPoint built)
    implements AutoCloseable {
  @Override
  public void close() throws IOException {
    try (repository) {
      scratch.close();
    }
  }
}
