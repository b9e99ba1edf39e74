package io.fireweed.backup.job;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.retention.Keep;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// What one machine backs up, and where to.
///
/// @param machine the name of the machine's folder in the repository
/// @param workDir the local work directory, which all jobs of the machine share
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
  private static final String LOCATION_DIGEST = "[0-9a-f]{12}";
  private static final Pattern LAST_DIGEST =
      Pattern.compile(LOCATION_DIGEST + "(?!.*-" + LOCATION_DIGEST + ")");

  /// Whether a backup run stores only what the schedule requires, or a full snapshot in any case.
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

  /// {@return the folder in the work directory that belongs to one cluster, machine and repository}
  public static Path workspace(
      Path workDir, String cluster, String machine, Repository repository) {
    return workspace(workDir, cluster, machine, repository.store().location());
  }

  /// {@return the folder in the work directory that belongs to one cluster, machine and repository}
  ///
  /// @param location the repository's address, exactly as its store reports it
  public static Path workspace(Path workDir, String cluster, String machine, String location) {
    return workDir.resolve(
        workspacePrefix(cluster, machine)
            + Sha256Trailer.of(Bytes.ofUtf8(location).segment()).slice(0, 6).toHex());
  }

  /// {@return whether a folder in the work directory is named like the folder of a backup job}
  public static boolean isWorkspace(Path folder) {
    return String.valueOf(folder.getFileName()).matches(".+-" + LOCATION_DIGEST);
  }

  /// {@return whether a folder in the work directory belongs to one cluster and machine} It still
  /// does if an operator has set it aside with a suffix such as `.old`.
  public static boolean isWorkspaceOf(Path folder, String cluster, String machine) {
    String name = String.valueOf(folder.getFileName());
    String prefix = workspacePrefix(cluster, machine);
    return name.startsWith(prefix)
        && LAST_DIGEST.matcher(name.substring(prefix.length())).lookingAt();
  }

  private static String workspacePrefix(String cluster, String machine) {
    return cluster + "-" + machine + "-";
  }

  /// Throws if a repository in a local directory has disappeared. A write below an empty mount
  /// point would succeed, but on the wrong disk.
  public void requireMounted() throws IOException {
    ObjectStore place = repository.store();
    if (place.location().startsWith("file:") && !place.exists(Repository.MARK)) {
      throw missingRepository(Advice.of("mount its disk"));
    }
  }

  /// {@return the exception for a repository that existed in an earlier run and is now missing}
  public NotFoundException missingRepository(Advice hint) {
    return new NotFoundException(
        Code.BACKUPS_NOT_FOUND,
        "cannot back up: the repository that this machine has saved to is no longer at "
            + repository.store().location(),
        hint);
  }
}
