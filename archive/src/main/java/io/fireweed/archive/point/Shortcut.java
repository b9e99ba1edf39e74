package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.catalog.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A db on this machine from which a point can be made without its base.
///
/// Such a point has the same rows in every bucket as one from the store, and so the same hash.
public abstract sealed class Shortcut permits Shortcut.Earlier, StandbyFolder.Use {
  Shortcut() {}

  /// {@return that of a point which was built before} Its file is used up, if it fits.
  public static Shortcut from(BuiltPoint earlier) {
    return new Earlier(earlier);
  }

  /// Puts the db at a path, unless it cannot lead to the end of a way. {@return what it is}
  abstract Optional<Checkpoint> fetch(
      Catalog catalog, PointRequest request, Line line, Way way, Path target) throws IOException;

  /// Hears that a point was made from it.
  void taken(Checkpoint checkpoint) {}

  /// Hears why the db that it gave was of no use.
  void failed(String why) {}

  /// {@return why no compacted db can answer a request}
  static Optional<String> findMisfit(PointRequest request) {
    if (request.shape() != PointRequest.Shape.COMPACTED) {
      return Optional.of("it keeps no earlier revisions, which a restore without a bump has");
    }
    return Optional.of("it has the newest point alone, not the last proven one")
        .filter(_ -> request.moment() instanceof Moment.Proven);
  }

  static final class Earlier extends Shortcut {
    private final BuiltPoint point;

    private Earlier(BuiltPoint point) {
      this.point = point;
    }

    @Override
    Optional<Checkpoint> fetch(
        Catalog catalog, PointRequest request, Line line, Way way, Path target) throws IOException {
      Optional<Checkpoint> fitting =
          point
              .checkpoint()
              .filter(one -> findMisfit(request).or(() -> one.findMisfit(line, way)).isEmpty());
      if (fitting.isPresent()) {
        Files.move(point.file(), target);
      } else {
        Files.deleteIfExists(point.file());
      }
      return fitting;
    }
  }
}
