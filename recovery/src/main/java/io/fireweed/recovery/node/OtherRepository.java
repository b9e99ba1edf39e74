package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.recovery.plan.Plan;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What the repository that a recovery does not use has of the same cluster.
///
/// @param revision the highest that it has saved
/// @param clusters by id, the highest revision of each that was saved there or restored from there
/// @param switching how a command is made to use it: `with` or `without` the flag
public record OtherRepository(
    List<Plan> plans, long revision, Map<Long, Long> clusters, String switching) {
  /// There is none, or it cannot be read.
  public static final OtherRepository NONE = new OtherRepository(List.of(), 0, Map.of(), "");

  public OtherRepository {
    plans = List.copyOf(plans);
    clusters = Map.copyOf(clusters);
  }

  public static OtherRepository of(List<Plan> plans, Catalog catalog, String switching)
      throws IOException {
    Map<Long, Long> clusters = new HashMap<>();
    for (Folder folder : catalog.folders()) {
      folder.findClusterId().ifPresent(id -> clusters.merge(id, folder.lastRevision(), Math::max));
    }
    for (RestoreRecord restore : Successors.restoredLast(catalog)) {
      clusters.merge(restore.clusterId(), restore.startRevision(), Math::max);
    }
    return new OtherRepository(plans, revisionOf(catalog), clusters, switching);
  }

  /// {@return the highest revision that a repository has saved, or seen}
  static long revisionOf(Catalog catalog) {
    return catalog.folders().stream().mapToLong(Folder::lastRevision).max().orElse(0);
  }
}
