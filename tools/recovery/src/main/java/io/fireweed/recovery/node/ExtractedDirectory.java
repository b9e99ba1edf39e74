package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.fetch.snapshot.ExtractClaim;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// Recognises a data directory that etcd's own tool has restored from a snapshot which `fireweed
/// extract` wrote.
record ExtractedDirectory(CommandContext context) {
  private static final Disk DISK = new LocalDisk();

  private interface Comparison {
    boolean of(Catalog catalog, long cluster, ReadTx db) throws IOException;
  }

  /// Links the cluster of such a directory to the backups, which do not know its cluster id yet.
  void claim() throws IOException {
    if (compare(ExtractClaim::claim)) {
      context.backups().refresh();
    }
  }

  boolean isUnclaimed() throws IOException {
    return compare(ExtractClaim::isDue);
  }

  private boolean compare(Comparison comparison) throws IOException {
    Catalog catalog = context.backups().catalog();
    Path db = context.machine().place().db();
    if (catalog.restores().values().stream().noneMatch(RestoreRecord::isExtract)
        || !DISK.exists(db)) {
      return false;
    }
    Optional<Long> cluster = context.directories().findWholeIdentity().map(WalMetadata::clusterId);
    if (cluster.isEmpty() || context.plans().replaced().containsKey(cluster.get())) {
      return false;
    }
    try (DbFile file = DbFile.open(DISK, db);
        ReadTx tx = file.read()) {
      return comparison.of(catalog, cluster.get(), tx);
    } catch (Fault | IOException failure) {
      context
          .waiter()
          .warnSkipped(
              "the directory was not compared with the recorded extracts: "
                  + FailureText.of(failure));
      return false;
    }
  }
}
