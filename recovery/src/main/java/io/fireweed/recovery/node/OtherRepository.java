package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.recovery.plan.Plan;
import java.util.List;

/// What the repository that a recovery does not use has of the same cluster.
///
/// @param revision the highest that it has saved
/// @param switching how a command is made to use it: `with` or `without` the flag
public record OtherRepository(List<Plan> plans, long revision, String switching) {
  /// There is none, or it cannot be read.
  public static final OtherRepository NONE = new OtherRepository(List.of(), 0, "");

  public OtherRepository {
    plans = List.copyOf(plans);
  }

  /// {@return the highest revision that a repository has saved, or seen}
  public static long revisionOf(Catalog catalog) {
    return catalog.folders().stream().mapToLong(Folder::lastRevision).max().orElse(0);
  }
}
