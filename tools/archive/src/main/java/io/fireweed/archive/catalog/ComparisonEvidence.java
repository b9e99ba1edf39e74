package io.fireweed.archive.catalog;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Names the objects that [HistoryComparison] needs, so that retention does not delete them.
///
/// The objects are found by their names, so that a machine without an identity can keep them.
public final class ComparisonEvidence {
  /// The field of an `expiry` record which says that the expiry kept these objects.
  public static final String SPARED = "spared";

  private ComparisonEvidence() {}

  /// {@return the objects of a folder that are needed to compare it with all other folders}
  ///
  /// @param catalog has all folders of the cluster
  public static Set<ObjectName> in(Folder folder, Catalog catalog) throws IOException {
    Set<ObjectName> evidence = towards(catalog.folders(), folder, catalog);
    evidence.addAll(new HistoryComparison(catalog).ofBranches(folder));
    return evidence;
  }

  /// {@return the objects of a folder that are needed to compare it with folders that ended earlier
  /// and can still be restored}
  public static Set<ObjectName> forEarlier(Folder folder, Catalog catalog) throws IOException {
    return towards(
        catalog.folders().stream()
            .filter(other -> other.savedRevision() <= folder.savedRevision())
            .filter(
                other -> other.head().isPresent() || !other.online().all(ObjectKind.BASE).isEmpty())
            .toList(),
        folder,
        catalog);
  }

  private static Set<ObjectName> towards(List<Folder> others, Folder folder, Catalog catalog)
      throws IOException {
    Set<ObjectName> evidence = new HashSet<>();
    for (Folder other : others) {
      if (other.cluster().equals(folder.cluster())
          && !other.path().equals(folder.path())
          && !HistoryComparison.isToldApart(folder, other)) {
        CommonRevision commonRevision = CommonRevision.of(catalog, folder, other);
        folder.holders(commonRevision.revision()).stream().findFirst().ifPresent(evidence::add);
        commonRevision.gaps().stream()
            .filter(gap -> gap.folder().path().equals(folder.path()))
            .forEach(gap -> evidence.addAll(gap.shownBy()));
        if (commonRevision.revision() < folder.savedRevision()) {
          HistoryComparison.findSeenEnd(other, folder).ifPresent(evidence::add);
        }
        Clocks.findOutrunning(other, folder).ifPresent(evidence::add);
        evidence.addAll(TickDisputes.evidence(other, folder));
      }
    }
    return evidence;
  }
}
