package io.fireweed.archive.copy;

import io.fireweed.archive.catalog.SkippedNames;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.store.Skipping;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/// Skips the segments and hashes before the newest copied base of each history, and the copier's
/// own records. Unlike a reader's short listing, it skips the same names in both stores.
final class RecentNames implements Skipping {
  static final RecentNames ALL = new RecentNames(Stream.empty());

  private final Map<String, ObjectName> bases = new HashMap<>();
  private final Map<String, SkippedNames> skipped = new HashMap<>();

  RecentNames(Stream<RepositoryFile> copiedBases) {
    copiedBases.forEach(
        base -> bases.merge(base.folder(), base.name(), BinaryOperator.maxBy(ObjectName.ORDER)));
    bases.forEach((folder, base) -> skipped.put(folder, SkippedNames.before(base)));
  }

  @Override
  public Optional<String> findEnd(String folder, String file) {
    if (folder.equals(Arrivals.FOLDER)) {
      return Optional.of("~").filter(end -> file.compareTo(end) < 0);
    }
    return Optional.ofNullable(skipped.get(folder)).flatMap(names -> names.findEnd(file));
  }

  /// {@return whether a file is a tick whose segment such a listing may lack}
  boolean isOldTick(RepositoryFile file) {
    ObjectName base = bases.get(file.folder());
    return base != null && file.is(ObjectKind.TICK) && file.name().to() <= base.to();
  }
}
