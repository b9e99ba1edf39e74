package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.WorkFiles;
import java.io.IOException;
import java.util.Optional;

/// Reads the backups of a machine's cluster. If there are none, it tells a share that is not
/// mounted from a repository that is new.
public final class MachineCatalog {
  private MachineCatalog() {}

  public static Catalog read(Repository repository, Machine machine) throws IOException {
    Catalog all = Catalog.readRecent(repository, "");
    if (all.folders().isEmpty()) {
      requireNew(repository, machine);
    }
    return all.ofCluster(Optional.of(machine.cluster().name()));
  }

  private static void requireNew(Repository repository, Machine machine) throws IOException {
    if (repository.store().exists(Repository.MARK)) {
      return;
    }
    boolean hasBackedUp = WorkFiles.OnDisk.forAnyUser(machine, _ -> {}).findLastHead().isPresent();
    throw new NotFoundException(
        Code.BACKUPS_NOT_FOUND,
        repository.store().location()
            + ": there are no backups here, and no repository"
            + (hasBackedUp ? ", although this machine has made backups" : ""),
        Advice.of("mount its share or disk, or correct the setting repository")
            .and(
                hasBackedUp
                    ? Advice.NONE
                    : Advice.of("; if the cluster has never been backed up: ")
                        .run("fireweed backup -c FILE")));
  }
}
