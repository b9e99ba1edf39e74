package io.fireweed.archive.point;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Moves the last point of a command on, as by the writes of a surviving disk.
final class EarlierPoint extends Shortcut {
  private final BuiltPoint point;

  EarlierPoint(BuiltPoint point) {
    this.point = point;
  }

  @Override
  Optional<BuiltPoint> find(Assembly assembly) throws IOException {
    Path moved = assembly.scratch().fresh("moved.db");
    try {
      Files.move(point.file(), moved);
      Way way = assembly.choice().way();
      Optional<Checkpoint> from =
          point.checkpoint().filter(one -> one.findMisfit(assembly, way).isEmpty());
      return from.isPresent()
          ? Optional.of(assembly.move(way, from.get(), moved))
          : Optional.empty();
    } catch (CorruptException | NotFoundException | Unusable | TickRows.Foreign unfit) {
      // A build from the store finds the same, and knows what to do without.
      return Optional.empty();
    } finally {
      Files.deleteIfExists(moved);
    }
  }
}
