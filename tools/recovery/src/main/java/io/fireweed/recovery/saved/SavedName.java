package io.fireweed.recovery.saved;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.directory.DiskDirectories;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Finds the `cluster.name` under which a repository already has a member's cluster, so that all
/// machines use the same name.
public final class SavedName {
  private SavedName() {}

  /// {@return the name in the repository, or `wanted` if the cluster has no backups there}
  ///
  /// @throws RefusedException if `wanted` is the name of another cluster
  public static String choose(Repository repository, MemberDir place, String wanted)
      throws IOException {
    Optional<Long> cluster =
        new DiskDirectories(new LocalDisk(), place).findIdentity().map(WalMetadata::clusterId);
    Catalog catalog = Catalog.readRecent(repository, "");
    List<String> known =
        catalog.folders().stream()
            .filter(folder -> cluster.isPresent() && folder.findClusterId().equals(cluster))
            .map(Folder::cluster)
            .toList();
    if (known.isEmpty() && catalog.clusters().contains(wanted)) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          "%s already has the backups of another cluster under the name %s"
              .formatted(repository.store().location(), wanted),
          "for a second cluster in this repository, give it a name with --cluster");
    }
    return known.isEmpty() || known.contains(wanted) ? wanted : known.getFirst();
  }
}
