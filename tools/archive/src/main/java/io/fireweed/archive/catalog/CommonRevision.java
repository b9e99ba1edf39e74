package io.fireweed.archive.catalog;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The highest revision that two folders must both hold, at which their rows are compared.
///
/// A folder need not hold revisions before its first base or in a recorded hole. Nor need it hold
/// expired revisions, unless the expiry says that it spared the [ComparisonEvidence]. Any other
/// missing revision counts as lost.
///
/// @param revision 0 if the folders never had a revision in common
/// @param gaps explain why no higher revision is common
record CommonRevision(long revision, List<ExplainedGap> gaps) {
  /// A recorded reason why a folder lacks the revisions after `below`.
  ///
  /// @param shownBy the objects that distinguish this gap from a loss
  record ExplainedGap(Folder folder, long below, List<ObjectName> shownBy) {}

  static CommonRevision of(Catalog catalog, Folder one, Folder other) throws IOException {
    List<ExplainedGap> gaps = new ArrayList<>();
    long revision = Math.min(one.savedRevision(), other.savedRevision());
    while (revision > 0) {
      Optional<ExplainedGap> own = findExplainedGap(catalog, one, revision);
      Optional<ExplainedGap> gap =
          own.isPresent() ? own : findExplainedGap(catalog, other, revision);
      if (gap.isEmpty()) {
        break;
      }
      gaps.add(gap.get());
      revision = gap.get().below();
    }
    return new CommonRevision(revision, gaps);
  }

  private static Optional<ExplainedGap> findExplainedGap(
      Catalog catalog, Folder folder, long revision) throws IOException {
    if (!folder.holders(revision).isEmpty() || folder.findHeadAt(revision).isPresent()) {
      return Optional.empty();
    }
    if (revision < folder.firstRevision()) {
      return Optional.of(new ExplainedGap(folder, 0, List.of()));
    }
    Optional<ExplainedGap> hole = findHole(folder, revision);
    if (hole.isPresent()) {
      return hole;
    }
    for (ObjectName mark : folder.all(ObjectKind.EXPIRY)) {
      if (mark.from() <= revision
          && revision < mark.to()
          && catalog
              .findLabel(folder, mark)
              .filter(label -> label.find(ComparisonEvidence.SPARED).isEmpty())
              .isPresent()) {
        long held =
            folder.data().stream()
                .mapToLong(ObjectName::to)
                .filter(end -> end < revision)
                .max()
                .orElse(0);
        return Optional.of(
            new ExplainedGap(folder, Math.max(held, mark.from() - 1), List.of(mark)));
      }
    }
    return Optional.empty();
  }

  /// {@return the recorded hole that explains why a folder lacks a revision}
  static Optional<ExplainedGap> findHole(Folder folder, long revision) {
    for (ObjectName hole : folder.all(ObjectKind.HOLE).reversed()) {
      if (hole.from() < revision) {
        // Revisions between the hole and its base are in that base, where they cannot be compared.
        List<ObjectName> shownBy =
            revision <= hole.to()
                ? List.of(hole)
                : folder.all(ObjectKind.BASE).stream()
                    .filter(base -> base.serial() == hole.serial() + 1 && revision < base.to())
                    .findFirst()
                    .map(base -> List.of(hole, base))
                    .orElse(List.of());
        if (!shownBy.isEmpty()) {
          return Optional.of(new ExplainedGap(folder, hole.from(), shownBy));
        }
      }
    }
    return Optional.empty();
  }
}
