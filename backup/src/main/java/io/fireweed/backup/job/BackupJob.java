package io.fireweed.backup.job;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.retention.Keep;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// What one machine backs up, and where to.
///
/// @param machine the name of its folder
/// @param workDir shared by all jobs of the machine
public record BackupJob(
    Repository repository,
    Settings.Cluster cluster,
    String machine,
    Path workDir,
    Settings.Schedule schedule,
    Optional<Keep> keep,
    FileSelection files,
    Scope scope,
    MachineCheck machineCheck,
    RecoveryRecords recoveryRecords) {
  /// What a run stores.
  public enum Scope {
    WHAT_IS_DUE,
    WITH_BASE
  }

  public String machinePath() {
    return cluster.name() + "/" + machine + "/";
  }

  public BackupJob with(Scope other) {
    return new BackupJob(
        repository,
        cluster,
        machine,
        workDir,
        schedule,
        keep,
        files,
        other,
        machineCheck,
        recoveryRecords);
  }

  public Path workspace() {
    return workspace(workDir, cluster.name(), machine, repository);
  }

  /// {@return the directory of one cluster, machine and repository}
  public static Path workspace(
      Path workDir, String cluster, String machine, Repository repository) {
    return workspace(workDir, cluster, machine, repository.store().location());
  }

  /// @param location as the repository's store gives it
  public static Path workspace(Path workDir, String cluster, String machine, String location) {
    return workDir.resolve(
        workspacePrefix(cluster, machine)
            + Sha256Trailer.of(Bytes.ofUtf8(location).segment()).slice(0, 6).toHex());
  }

  /// {@return whether a folder is named like the directory of some job}
  public static boolean isWorkspace(Path folder) {
    return String.valueOf(folder.getFileName()).matches(".+-[0-9a-f]{12}");
  }

  public static String workspacePrefix(String cluster, String machine) {
    return cluster + "-" + machine + "-";
  }

  /// A write below an empty mount point would succeed, on another disk.
  public void requireMounted() throws IOException {
    ObjectStore place = repository.store();
    if (place.location().startsWith("file:") && !place.exists(Repository.MARK)) {
      throw missingRepository("mount its disk");
    }
  }

  /// {@return the failure for a repository that was there in an earlier run}
  public NotFoundException missingRepository(String hint) {
    return new NotFoundException(
        Code.BACKUPS_NOT_FOUND,
        "cannot back up: the repository that this machine has saved to is no longer at "
            + repository.store().location(),
        hint);
  }
}
