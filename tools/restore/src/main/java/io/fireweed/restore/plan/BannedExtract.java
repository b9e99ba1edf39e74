package io.fireweed.restore.plan;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Recognizes a cluster that has a replaced cluster's id only because an extract was restored with
/// the old token. This chooses the advice, and never lifts the ban.
public final class BannedExtract {

  private BannedExtract() {}

  /// {@return whether only the bump of an extract made after a plan explains a cluster's revision}
  public static boolean explains(Catalog catalog, Plan replacing, long clusterId, long revision)
      throws IOException {
    List<Folder> own = foldersOf(catalog, clusterId);
    return catalog.extracts().stream()
        .filter(extract -> extract.time().isAfter(replacing.definition().time()))
        .filter(extract -> extract.startRevision() <= revision)
        .anyMatch(
            extract ->
                own.stream()
                    .allMatch(
                        folder ->
                            extract.ends().getOrDefault(folder.id(), 0L)
                                < extract.startRevision()));
  }

  /// {@return the same for the highest revision that was saved under a cluster id}
  public static boolean explainsBackups(Catalog catalog, Plan replacing, long clusterId)
      throws IOException {
    return explains(
        catalog,
        replacing,
        clusterId,
        foldersOf(catalog, clusterId).stream().mapToLong(Folder::lastRevision).max().orElse(0));
  }

  private static List<Folder> foldersOf(Catalog catalog, long clusterId) {
    return catalog.folders().stream()
        .filter(folder -> folder.findClusterId().equals(Optional.of(clusterId)))
        .toList();
  }
}
